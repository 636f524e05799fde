package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Archiver;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.Interval;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.storage.Fingerprint;
import dev.pinfold.pins.records.RoutineWrites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Archives the files and the journal of a database on this server. Object stores bill each upload,
/// so [RoutineWrites] alone cause one only every [#ROUTINE_INTERVAL].
public final class DatabaseArchiving implements Archiving {

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration LOOK = Duration.ofMillis(50);
  private static final Duration ROUTINE_INTERVAL = Duration.ofMinutes(15);

  private final BackupSchedule config;
  private final Database database;
  private final Archive archive;
  private final Archiver archiver;
  private final BooleanSupplier mayWrite;
  private final Runnable archived;
  private final Clock clock;

  /// Due when routine writes have to be archived.
  private final Interval routineUploads;

  /// The sequence number less the routine commits, before the last upload.
  private long significantArchived;

  /// @param scratch a dedicated directory on the database's file system
  /// @param mayWrite whether this server may become the archive's writer now; throws if it must not
  /// @param archived runs after each round in which this server was the writer
  public DatabaseArchiving(
      BackupSchedule config,
      Database database,
      Archive archive,
      String writer,
      Path scratch,
      BooleanSupplier mayWrite,
      Runnable archived,
      Clock clock) {
    this.config = config;
    this.database = database;
    this.archive = archive;
    this.mayWrite = mayWrite;
    this.archived = archived;
    this.clock = clock;
    this.routineUploads = new Interval(clock, ROUTINE_INTERVAL);
    this.archiver =
        new Archiver(
            database,
            archive,
            new Archiver.Options(writer, scratch, config.baseEvery(), config.lease()),
            clock);
  }

  @Override
  public boolean step() {
    if (archiver.progress() == null && !mayWrite.getAsBoolean()) {
      return false;
    }
    // In this order, a concurrent routine commit causes another upload instead of hiding a change.
    long sequence = database.sequence();
    long routine = database.counter(RoutineWrites.COUNTER);
    if (routine == 0
        || sequence - routine != significantArchived
        || routineUploads.isDue()
        || !archiver.keepTerm()) {
      archiver.step();
      significantArchived = sequence - routine;
      routineUploads.restart();
    }
    if (archiver.progress() != null) {
      archived.run();
    }
    return true;
  }

  @Override
  public void finish() {
    try (archiver) {
      routineUploads.expire();
      step();
    }
  }

  @Override
  public boolean base() throws IOException {
    boolean taken = archiver.base();
    if (taken) {
      // The journal continues the base backup without a gap.
      routineUploads.expire();
    }
    return taken;
  }

  @Override
  public void survey() {
    archiver.survey();
  }

  @Override
  public Verification.Passed verify(Path parent) throws IOException, InterruptedException {
    // A state from before the base backup cannot be restored, so wait for that backup first.
    awaitArchived(0, "the base backup has not finished");
    Fingerprint original = database.fingerprint();
    awaitArchived(
        Objects.requireNonNull(original.last()).number(),
        "the archive is not catching up with the database");
    Path scratch = parent.resolve("backup-trial-" + database.identity());
    return new Verification(new Restoration(archive, clock, (_, _) -> {}), scratch).run(original);
  }

  /// Waits until the archive has a base backup and reaches a journal entry.
  private void awaitArchived(long entry, String timeoutReason) throws InterruptedException {
    for (long looks = PATIENCE.plus(config.every()).dividedBy(LOOK); looks > 0; looks--) {
      Archiver.Progress progress = archiver.progress();
      if (progress != null && progress.base() != null && progress.entry() >= entry) {
        return;
      }
      routineUploads.expire();
      Thread.sleep(LOOK);
    }
    throw BackupVerifier.notReady(timeoutReason);
  }

  @Override
  public void distrust() {
    archiver.distrust();
  }

  @Override
  public void trim() {
    database.trimJournal();
  }

  @Override
  public Archiver.@Nullable Progress progress() {
    return archiver.progress();
  }
}
