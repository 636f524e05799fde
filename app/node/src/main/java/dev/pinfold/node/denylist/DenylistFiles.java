package dev.pinfold.node.denylist;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.gateway.Takedowns;
import dev.pinfold.http.admin.parts.Denylist;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.ContentFilter;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The denylist that a server's files form together. A later file overrides an earlier one.
/// Thread-safe, except that one thread calls [#poll].
final class DenylistFiles implements Denylist, ContentFilter {

  private final List<DenylistFile> files;
  private final LongAdder rejected = new LongAdder();

  /// Reads the files, and checks each against its last valid copy.
  DenylistFiles(List<Path> paths, LastValidCopies copies, Clock clock) {
    this(paths, _ -> Baseline.NONE, copies, clock);
  }

  /// Reads the files, and checks each against its baseline.
  DenylistFiles(
      List<Path> paths, Function<Path, Baseline> baselines, LastValidCopies copies, Clock clock) {
    this.files =
        paths.stream()
            .map(path -> new DenylistFile(path, baselines.apply(path), copies, clock))
            .toList();
  }

  /// Returns the last complete version of each file. Only the polling thread may call this.
  Map<Path, Baseline> baselines() {
    return files.stream()
        .collect(Collectors.toMap(DenylistFile::path, DenylistFile::baseline, (first, _) -> first));
  }

  /// Reloads the files that have changed.
  void poll() {
    files.forEach(DenylistFile::poll);
  }

  @Override
  public List<FileStatus> files() {
    return files.stream()
        .map(
            file -> {
              DenylistFile.State state = file.state();
              RuleSet rules = state.rules();
              return new FileStatus(
                  file.path().toString(),
                  rules.name(),
                  rules.size(),
                  state.loaded(),
                  state.error());
            })
        .toList();
  }

  @Override
  public long rejected() {
    return rejected.sum();
  }

  @Override
  public @Nullable Denial find(Cid cid) {
    return find(ContentPath.of(cid));
  }

  @Override
  public @Nullable Denial find(String path) {
    return find(ContentPath.parse(path));
  }

  private @Nullable Denial find(ContentPath path) {
    return find(states(), path);
  }

  /// Returns the current rules of each file, the last file first.
  private List<DenylistFile.State> states() {
    return files.reversed().stream().map(DenylistFile::state).toList();
  }

  /// A path without a rule of its own follows the rule for its root, which resolving would read.
  private static @Nullable Denial find(List<DenylistFile.State> states, ContentPath path) {
    if (RuleSet.EMPTY.containsKey(path.name())) {
      return null;
    }
    for (DenylistFile.State state : states) {
      RuleSet rules = state.rules();
      RuleSet.Match match = rules.match(path);
      if (match == null && state.earlier() != null) {
        rules = state.earlier();
        match = rules.match(path);
      }
      if (match != null) {
        return match.denies() ? new Denial(rules.name(), match.line(), match.reason()) : null;
      }
    }
    return path.subpath().isEmpty() ? null : find(states, path.root());
  }

  /// Returns the current rules, which a later reload does not change.
  Takedowns snapshot() {
    List<DenylistFile.State> states = states();
    return (cid, subpath) -> deniesAnyCodec(states, cid, subpath);
  }

  /// Returns whether a path is denied. A Bad Bits hash includes the codec, which a reader can
  /// change without changing the block, so the common codecs are all tried.
  private static boolean deniesAnyCodec(List<DenylistFile.State> states, Cid cid, String subpath) {
    String name = cid.multihash().toBase58();
    return LongStream.of(cid.codec(), Cid.DAG_PB, Cid.RAW, Cid.DAG_CBOR)
        .distinct()
        .anyMatch(
            codec ->
                find(states, new ContentPath(false, name, Cid.v1(codec, cid.multihash()), subpath))
                    != null);
  }

  @Override
  public boolean denies(Cid cid) {
    return find(cid) != null;
  }

  @Override
  public @Nullable Problem rejection(Cid cid) {
    return rejection("cid", cid, find(cid));
  }

  @Override
  public @Nullable Problem rejection(String path) {
    try {
      return rejection("path", path, find(path));
    } catch (ProblemException _) {
      // No rule matches an invalid path. The caller reports it in the terms of its API.
      return null;
    }
  }

  private @Nullable Problem rejection(String kind, Object content, @Nullable Denial denial) {
    if (denial == null) {
      return null;
    }
    rejected.increment();
    Problem problem =
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.CID_DENIED,
                "the content is on the server's denylist and cannot be pinned")
            .with(kind, content.toString())
            .with("list", denial.list());
    return denial.reason().isEmpty() ? problem : problem.with("reason", denial.reason());
  }
}
