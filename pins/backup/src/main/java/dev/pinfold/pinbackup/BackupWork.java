package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Archiver;
import dev.pinfold.backup.Lease;
import dev.pinfold.backup.Pruning;
import dev.pinfold.base.Backoff;
import dev.pinfold.pins.clock.ConfirmedClock;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the backup of pins or of documents on four background threads. One archives the journal,
/// one creates base backups and prunes, one verifies, and one monitors the others without ever
/// waiting for the archive. An archive failure raises an alert and never affects requests.
/// Thread-safe.
public final class BackupWork implements RunningBackup {

  /// The names of alerts.
  public static final List<String> ALERTS =
      List.of(
          "archiving", "behind", "gap", "base", "pruning", "verification", "unverified", "store");

  private static final Logger LOG = LoggerFactory.getLogger(BackupWork.class);
  private static final Duration LOOK = Duration.ofMillis(200);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration UPKEEP_EVERY = Duration.ofHours(1);
  private static final Duration RETRY_MAX = Duration.ofMinutes(5);
  private static final Duration BEHIND = Duration.ofSeconds(30);
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final BackupSchedule config;
  private final Archive archive;
  private final BooleanSupplier serves;
  private final Clock clock;
  private final ConfirmedClock confirmed;
  private final Archiving archiver;
  private final BackupVerifier verifying;
  private final BackupTask journal;
  private final BackupTask bases;
  private final List<BackupTask> beside;

  /// The monotonic time at which the last fully successful archiving step started.
  private volatile long complete = System.nanoTime();

  private volatile @Nullable String pruningFailure;
  private boolean pruningPostponed;

  /// Whether a restore or a base backup has prevented the last pruning.
  private boolean pruningHeld;

  private long nextUpkeep = System.nanoTime();
  private final Backoff upkeepRetries = new Backoff(SECOND, RETRY_MAX);
  private final AlertLog log;

  /// @param archive the archive, which the caller closes
  /// @param serves false once the pins were migrated from this database to another store
  public BackupWork(
      BackupSchedule config,
      Archiving archiver,
      Archive archive,
      BooleanSupplier serves,
      Clock clock,
      ConfirmedClock confirmed) {
    this.config = config;
    this.archive = archive;
    this.serves = serves;
    this.clock = clock;
    this.confirmed = confirmed;
    this.archiver = archiver;
    this.log = new AlertLog(archive.location());
    this.verifying = new BackupVerifier(archive, archiver, config, clock);
    this.journal =
        new BackupTask(
            "journal", config.every(), config.every(), this::archiveJournal, archiver::finish);
    this.bases = new BackupTask("bases", LOOK, RETRY_MAX, this::keepBases, () -> {});
    this.beside =
        List.of(
            bases,
            new BackupTask("verification", LOOK, PATIENCE, verifying::step, () -> {}),
            new BackupTask("watch", SECOND, SECOND, this::watch, () -> {}));
  }

  public void start() {
    journal.start();
    beside.forEach(BackupTask::start);
  }

  private void archiveJournal() {
    long begun = System.nanoTime();
    if (archiver.step()) {
      complete = begun;
    }
  }

  private void keepBases() throws IOException, InterruptedException {
    // Prune first, even while writes fail, because that may free space on a full destination.
    if (pruningPostponed && confirmed.status().confirmed()) {
      pruningPostponed = false;
      nextUpkeep = System.nanoTime();
    }
    if (archiver.progress() != null && System.nanoTime() - nextUpkeep >= 0) {
      pruningFailure = BackupTask.attempt(this::upkeep);
      boolean done = pruningFailure == null && !pruningHeld;
      if (done) {
        upkeepRetries.reset();
      }
      nextUpkeep = System.nanoTime() + (done ? UPKEEP_EVERY : upkeepRetries.next()).toNanos();
    }
    if (journal.failure() == null && archiver.base()) {
      LOG.atInfo().addKeyValue("to", archive.location()).log("base backup completed");
      nextUpkeep = System.nanoTime();
    }
  }

  private void upkeep() {
    archiver.survey();
    pruningHeld = false;
    pruningPostponed = !confirmed.isConfirmed();
    if (pruningPostponed) {
      return;
    }
    Pruning pruning = new Pruning(archive, config.keep(), clock);
    pruningHeld = pruning.isHeld();
    if (!pruningHeld) {
      if (pruning.objects() > 0) {
        LOG.atInfo()
            .addKeyValue(
                "bases",
                pruning.bases().stream()
                    .filter(base -> !base.kept())
                    .map(Pruning.Fate::moment)
                    .toList())
            .addKeyValue("objects", pruning.objects())
            .addKeyValue("bytes", pruning.bytes())
            .log("pruning the backup");
      }
      pruning.run();
    }
  }

  /// Trims the journal, and logs each alert when it fires and when it resolves.
  private void watch() throws InterruptedException {
    Map<String, String> alerts = new LinkedHashMap<>(status().alerts());
    put(alerts, "journal", BackupTask.attempt(archiver::trim));
    log.update(alerts);
  }

  @Override
  public Status status() {
    // Read this first, so that a caller who sees a finished verification also sees its result.
    long verifications = verifying.ended();
    Archiver.Progress progress = archiver.progress();
    Duration lag = Duration.ofNanos(System.nanoTime() - complete);
    Map<String, String> alerts = new LinkedHashMap<>();
    put(alerts, "archiving", journal.failure());
    if (lag.compareTo(BEHIND.plus(config.every())) > 0) {
      alerts.put("behind", "changes from the last " + lag.toSeconds() + " s may not be archived");
    }
    if (progress != null && progress.base() == null) {
      alerts.put("gap", "the latest changes cannot be restored until a new base backup completes");
    }
    put(alerts, "base", bases.failure());
    put(alerts, "pruning", pruningFailure);
    put(alerts, "verification", verifying.failure());
    put(alerts, "unverified", verifying.overdue());
    if (!serves.getAsBoolean()) {
      alerts.put(
          "store", "the pins were migrated to another store, which this backup does not cover");
    }
    return new Status(
        archive.location(),
        config.encrypted(),
        progress == null ? 0 : progress.commit(),
        lag,
        progress == null ? null : progress.base(),
        verifying.verified(),
        verifications,
        alerts);
  }

  @Override
  public Archive.Traffic traffic() {
    return archive.traffic();
  }

  @Override
  public boolean isWriter() {
    return archiver.progress() != null;
  }

  static void put(Map<String, String> alerts, String name, @Nullable String text) {
    if (text != null) {
      alerts.put(name, text);
    }
  }

  @Override
  public long verify() {
    String failure = journal.failure();
    if (failure != null) {
      throw BackupVerifier.notReady(failure);
    }
    return verifying.request();
  }

  /// Archives the remaining changes and cancels all other work. The database must still be open.
  public void close() {
    beside.forEach(BackupTask::cancel);
    journal.finish();
    String failure = journal.await(PATIENCE) ? journal.failure() : "the archive is not responding";
    if (failure != null) {
      LOG.warn("backup: the last changes will be archived after the next startup: {}", failure);
      journal.cancel();
      journal.await(SECOND);
      shortenLease();
    }
    beside.forEach(chore -> chore.await(PATIENCE));
  }

  /// The lease was not released, as when all shard nodes stop together. After a return to release
  /// 1.0.0, a standing grant would block the backup for its whole length.
  private void shortenLease() {
    try {
      CompletableFuture.runAsync(() -> Lease.shorten(archive, clock), Thread::startVirtualThread)
          .orTimeout(2, TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      LOG.debug("backup: cannot shorten the lease", e);
    }
  }
}
