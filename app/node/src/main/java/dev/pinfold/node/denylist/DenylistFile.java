package dev.pinfold.node.denylist;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One denylist file and its current rules. One thread reloads it, and any thread may read it.
final class DenylistFile {

  private static final Logger LOG = LoggerFactory.getLogger(DenylistFile.class);

  /// @param loaded when the rules were read; null if the file was never readable
  /// @param error why the rules differ from the file; null if they do not
  /// @param earlier the last valid list of an earlier process, for the paths that `rules` does not
  ///     match; null once the file has been valid
  record State(
      RuleSet rules, @Nullable Instant loaded, @Nullable String error, @Nullable RuleSet earlier) {}

  /// The attributes that reveal a change.
  private record Stamp(@Nullable Object inode, FileTime modified, long size, boolean readable) {
    static final Stamp MISSING = new Stamp(null, FileTime.fromMillis(0), -1, false);
  }

  private final Path path;
  private final LastValidCopies copies;
  private final Clock clock;
  private volatile State state;
  private boolean everValid;
  private Baseline baseline;
  private Stamp read;
  private Stamp seen;

  /// Reads the file.
  /// @param baseline the last complete version that an earlier process or leader loaded
  DenylistFile(Path path, Baseline baseline, LastValidCopies copies, Clock clock) {
    DenylistParser.Parsed earlier = copies.earlierVersion(path);
    this.baseline =
        earlier != null && baseline.equals(Baseline.NONE) ? earlier.baseline() : baseline;
    this.copies = copies;
    this.path = path;
    this.clock = clock;
    this.read = stamp();
    this.seen = read;
    this.state =
        load(
            new State(
                new RuleSet(String.valueOf(path.getFileName()), ""),
                null,
                null,
                earlier == null ? null : earlier.rules()));
  }

  Path path() {
    return path;
  }

  /// Returns the last complete version. Only the reloading thread may call this.
  Baseline baseline() {
    return baseline;
  }

  State state() {
    return state;
  }

  /// Reloads the file if it has changed and then stayed the same since the previous call, so that a
  /// list which is being rewritten does not replace a complete one.
  void poll() {
    Stamp now = stamp();
    if (!now.equals(read) && now.equals(seen)) {
      read = now;
      state = load(state);
    }
    seen = now;
  }

  private Stamp stamp() {
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      return new Stamp(
          file.fileKey(), file.lastModifiedTime(), file.size(), Files.isReadable(path));
    } catch (IOException _) {
      // Loading reports the cause.
      return Stamp.MISSING;
    }
  }

  /// An invalid or truncated file keeps the last valid list. An earlier process's list can be
  /// outdated, so the file's valid lines override it.
  private State load(State before) {
    try {
      DenylistParser.Parsed parsed = DenylistParser.parse(path);
      String error = parsed.error();
      if (error == null && !parsed.hasEndMark() && baseline.isTruncatedTo(parsed.baseline())) {
        error =
            "the file seems truncated: it has %d rules instead of %d (if that is intended, append the line \"%s\")"
                .formatted(parsed.rules().size(), baseline.rules(), DenylistParser.END_MARK);
      }
      if (error != null) {
        return everValid
            ? failed(before, error + "; the previous list stays in use")
            : failed(
                new State(parsed.rules(), clock.instant(), null, before.earlier()),
                error
                    + (before.earlier() == null
                        ? "; only the valid lines are in use"
                        : "; the valid lines and the previous list are in use"));
      }
      everValid = true;
      baseline = parsed.baseline();
      copies.save(path, () -> stamp().equals(read));
      if (!parsed.ignored().isEmpty()) {
        LOG.warn("the denylist {} has entries without effect: {}", path, parsed.ignored());
      }
      LOG.info("loaded {} rules from the denylist {}", parsed.rules().size(), path);
      return new State(parsed.rules(), clock.instant(), null, null);
    } catch (IOException | OutOfMemoryError e) {
      String cause =
          switch (e) {
            case NoSuchFileException _ -> "file not found";
            case AccessDeniedException _ -> "permission denied";
            case OutOfMemoryError _ -> "the list does not fit into the Java heap";
            default -> String.valueOf(e.getMessage());
          };
      return failed(
          before,
          cause
              + (before.loaded() == null && before.earlier() == null
                  ? "; no rule is in use"
                  : "; the previous list stays in use"));
    }
  }

  private State failed(State kept, String error) {
    LOG.warn("cannot load the denylist {}: {}", path, error);
    return new State(kept.rules(), kept.loaded(), error, kept.earlier());
  }
}
