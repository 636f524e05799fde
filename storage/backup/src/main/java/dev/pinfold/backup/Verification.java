package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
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

/// The proof of a backup: it is restored, opened and checked, and compared with the database.
///
/// @param scratch a directory for this alone, in a parent with room for a copy of the database
public record Verification(Restoration restoration, Path scratch) {

  private static final String PASSED = "about/verified";

  /// Room for a copy, in sizes of what is fetched: entries are unpacked, and tables compacted.
  private static final int GROWTH = 2;

  /// Room that a trial leaves to a database on the same disk.
  private static final long RESERVE = 512L << 20;

  private static final StoreOptions SMALL = new StoreOptions(64 << 20, 16 << 20);

  /// A verification that passed.
  ///
  /// @param at when it ended
  /// @param moment the time of the last entry that was restored
  /// @param commit the last one that was
  public record Passed(Instant at, Instant moment, long commit, long documents) {}

  /// Verifies the moment of a fingerprint, which the archive has, and notes there that it passed.
  ///
  /// @throws ProblemException as the other
  public Passed run(Fingerprint original) throws IOException {
    Passed passed =
        run(
            Moment.behind(Objects.requireNonNull(original.last())),
            copy -> {
              if (!copy.fingerprint().equals(original)) {
                throw Archive.damaged("what comes back is not what the database had");
              }
            });
    String note = passed.at + " " + passed.moment + " " + passed.commit + " " + passed.documents;
    restoration.archive().put(PASSED, note.getBytes(UTF_8));
    return passed;
  }

  /// Verifies a moment where there is no database to compare it with.
  ///
  /// @throws ProblemException `backup_damaged`, `backup_no_room`, and those of a restore
  public Passed run(Moment moment) throws IOException {
    return run(moment, _ -> {});
  }

  private Passed run(Moment moment, Consumer<Replay> compare) throws IOException {
    try {
      Disk.deleteTree(scratch);
      Disk.makeDirectory(scratch);
      requireRoom(GROWTH * restoration.archive().timeline().route(moment).bytes() + RESERVE);
      Restoration.Restored restored = restoration.copy(moment, scratch, compare);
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

  /// Checks every document, index entry and file of a database that was restored.
  ///
  /// @return the number of documents
  /// @throws ProblemException `backup_inconsistent`
  public static long check(Database restored, LongConsumer progress) {
    Check.Report report = restored.check(true, progress);
    if (!report.isClean()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              "backup_inconsistent",
              "what comes back is not well: " + report.findings().getFirst()));
    }
    return report.documents();
  }

  private void requireRoom(long bytes) throws IOException {
    long free = Files.getFileStore(scratch).getUsableSpace();
    if (free < bytes) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT,
              "backup_no_room",
              "a trial restore needs "
                  + (bytes >> 20)
                  + " MiB in "
                  + scratch
                  + ", and "
                  + (free >> 20)
                  + " are free"));
    }
  }

  /// The last one that passed against the database; null if none has, or its note is damaged.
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
