package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.Fingerprint;
import dev.pinfold.documents.storage.Replay;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.Check;
import dev.pinfold.documents.transaction.EngineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Verifies a backup by restoring it, checking the result, and comparing it with the database.
///
/// @param scratch a dedicated temporary directory, with disk space for a copy of the database
public record Verification(Restoration restoration, Path scratch) {

  private static final String PASSED = "about/verified";

  /// The disk space for a restore, as a multiple of the downloaded size. It allows for
  /// decompression and compaction.
  static final int GROWTH = 2;

  /// The disk space that a test restore leaves free for a database on the same disk.
  private static final long RESERVE = 512L << 20;

  static final StoreOptions SMALL = new StoreOptions(64 << 20, 16 << 20);

  /// A successful verification.
  ///
  /// @param at when it finished
  /// @param moment the time of the last restored entry
  /// @param commit the last restored commit
  public record Passed(Instant at, Instant moment, long commit, long documents) {}

  /// Restores the point at which a fingerprint was taken, compares the result with it, and records
  /// the success in the archive. That point must already be archived.
  ///
  /// @throws ProblemException the same errors as [#run(Moment)]
  public Passed run(Fingerprint original) throws IOException {
    Passed passed =
        run(
            Moment.behind(Objects.requireNonNull(original.last())),
            copy -> {
              if (!copy.fingerprint().equals(original)) {
                throw Archive.damaged("the restored data differs from the database");
              }
            });
    record(restoration.archive(), passed);
    return passed;
  }

  /// Records a successful comparison with the database, for [#last].
  public static void record(Archive archive, Passed passed) {
    String note = passed.at + " " + passed.moment + " " + passed.commit + " " + passed.documents;
    archive.put(PASSED, note.getBytes(UTF_8));
  }

  /// Verifies a restore point without comparing it with a database.
  ///
  /// @throws ProblemException `backup_damaged`, `backup_no_room`, and the errors of a restore
  public Passed run(Moment moment) throws IOException {
    return run(moment, _ -> {});
  }

  private Passed run(Moment moment, Consumer<Replay> compare) throws IOException {
    try {
      Disk.deleteTree(scratch);
      Disk.makeDirectory(scratch);
      requireRoom(scratch, GROWTH * restoration.archive().timeline().route(moment).bytes());
      Restoration.Restored restored = restoration.copy(moment, scratch, compare, null);
      try (Database copy =
          Database.open(
              scratch,
              DatabaseOptions.DEFAULT.existingOnly().with(EngineOptions.DEFAULT.with(SMALL)))) {
        long documents = check(copy, _ -> Archive.stopIfInterrupted());
        return new Passed(
            Instant.ofEpochMilli(restoration.clock().millis()),
            restored.time(),
            restored.commit(),
            documents);
      }
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  /// Checks every document, index entry and file of a restored database.
  ///
  /// @return the number of documents
  /// @throws ProblemException `backup_inconsistent`
  public static long check(Database restored, LongConsumer progress) {
    Check.Report report = restored.check(true, progress);
    if (!report.isClean()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.BACKUP_INCONSISTENT,
              "the restored database failed its consistency check: "
                  + report.findings().getFirst()));
    }
    return report.documents();
  }

  static void requireRoom(Path scratch, long restored) throws IOException {
    long bytes = restored + RESERVE;
    long free = Files.getFileStore(scratch).getUsableSpace();
    if (free < bytes) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT,
              ErrorCodes.BACKUP_NO_ROOM,
              "a test restore needs "
                  + (bytes >> 20)
                  + " MiB in "
                  + scratch
                  + ", but only "
                  + (free >> 20)
                  + " MiB are free"));
    }
  }

  /// Returns the last successful comparison with the database, or null if none is recorded or the
  /// record is damaged.
  public static @Nullable Passed last(Archive archive) {
    String note;
    try {
      note = archive.text(PASSED);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      return null;
    }
    if (note == null) {
      return null;
    }
    String[] words = note.split(" ", -1);
    return new Passed(
        Instant.parse(words[0]),
        Instant.parse(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]));
  }
}
