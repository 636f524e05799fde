package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SipHash;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.EngineOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// Verifies the archive of a [LogicalArchiver] by restoring it into a directory and checking the
/// result.
///
/// @param scratch a dedicated temporary directory, with disk space for all documents
public record LogicalVerification(Restoration restoration, Path scratch) {

  /// The most documents that may have changed between the last restore point and a comparison.
  private static final int CHANGED_MAX = 500_000;

  /// Verifies a restore point without comparing it with a database.
  ///
  /// @throws ProblemException `backup_damaged`, `backup_no_room`, and the errors of a restore
  public Verification.Passed run(Moment moment) throws IOException {
    return run(moment, (_, _) -> {});
  }

  /// Verifies the latest restore point, compares every document that has not changed since then
  /// with the database, and records the success in the archive.
  ///
  /// @throws ProblemException also `backup_not_ready`, and the errors of the database
  public Verification.Passed run(Database live) throws IOException {
    Archive archive = restoration.archive();
    Timeline.Route route = LogicalRestoration.complete(archive.timeline().route(Moment.NEWEST));
    LogicalEntry last =
        LogicalEntry.lastOf(
            archive, route.pieces().isEmpty() ? route.base() : route.pieces().getLast());
    String branch = HexFormat.of().toHexDigits(last.position().branch());
    if (!branch.equals(live.identity())) {
      throw notReady("the latest restore point is of another cluster");
    }
    Map<Integer, Set<String>> changed = new HashMap<>();
    Map<Integer, Long> expected;
    try (DocumentCut cut = DocumentCut.take(live)) {
      cut.changedSince(
          last.feed(),
          (collection, ids) -> {
            changed.computeIfAbsent(collection.number(), _ -> new HashSet<>()).addAll(ids);
            if (changed.values().stream().mapToInt(Set::size).sum() > CHANGED_MAX) {
              throw notReady("the archive is too far behind the database");
            }
          });
      expected = digests(cut.view(), cut.contents(), changed);
      // A collection that was dropped during the scan may have been read incompletely.
      expected
          .keySet()
          .retainAll(
              new Contents(Contents.describe(live), Map.of())
                  .names().entrySet().stream()
                      .filter(cut.contents().names().entrySet()::contains)
                      .map(Map.Entry::getKey)
                      .collect(Collectors.toSet()));
    }
    Verification.Passed passed =
        run(
            Moment.at(last.position().moment()).in(branch),
            (copy, contents) -> {
              try (ReadView view = copy.readView()) {
                Map<Integer, Long> found = digests(view, contents, changed);
                if (expected.entrySet().stream()
                    .anyMatch(
                        each -> !each.getValue().equals(found.getOrDefault(each.getKey(), 0L)))) {
                  throw Archive.damaged("the restored documents differ from those in the database");
                }
              }
            });
    Verification.record(archive, passed);
    return passed;
  }

  /// Returns a digest of each collection's documents, which does not depend on their order.
  private static Map<Integer, Long> digests(
      ReadView view, Contents contents, Map<Integer, Set<String>> skipped) {
    Map<Integer, Long> digests = new HashMap<>();
    for (Contents.Described collection : contents.collections()) {
      Set<String> ids = skipped.getOrDefault(collection.number(), Set.of());
      long sum = 0;
      try (DocumentCursor all = view.scan(collection.name(), null)) {
        while (all.next()) {
          Archive.stopIfInterrupted();
          if (!ids.contains(all.id())) {
            byte[] id = all.id().getBytes(UTF_8);
            byte[] json = all.json();
            sum += SipHash.hash(SipHash.hash(0, 0, id, 0, id.length), 0, json, 0, json.length);
          }
        }
      }
      digests.put(collection.number(), sum);
    }
    return digests;
  }

  private Verification.Passed run(Moment moment, BiConsumer<Database, Contents> compare)
      throws IOException {
    try {
      Disk.deleteTree(scratch);
      Disk.makeDirectory(scratch);
      Verification.requireRoom(
          scratch, Verification.GROWTH * restoration.archive().timeline().route(moment).bytes());
      DatabaseOptions options =
          DatabaseOptions.DEFAULT
              .with(EngineOptions.DEFAULT.with(Verification.SMALL))
              .with(Durability.BUFFERED);
      try (Database copy = Database.open(scratch, options)) {
        LogicalRestoration.Replayed replayed =
            new LogicalRestoration(restoration, (_, id, _) -> id, null).replay(moment, copy);
        // Compare first, because TTL indexes start to delete documents.
        compare.accept(copy, replayed.contents());
        replayed.contents().finish(copy);
        long documents = Verification.check(copy, _ -> Archive.stopIfInterrupted());
        return new Verification.Passed(
            Instant.ofEpochMilli(restoration.clock().millis()),
            replayed.restored().time(),
            replayed.restored().commit(),
            documents);
      }
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  private static ProblemException notReady(String why) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.BACKUP_NOT_READY,
            "cannot verify the backup now: " + why));
  }
}
