package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Archiver;
import dev.pinfold.backup.Pruning;
import dev.pinfold.documents.Database;
import dev.pinfold.http.admin.Backups;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.doctor.Finding.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All that a server does for its backup, in threads of its own: one archives the journal, one
/// makes bases and prunes, one verifies, and one watches them and never waits for the archive.
/// Whatever befalls the archive costs an alert, and no request.
///
/// Safe for use by many threads.
public final class BackupWork implements Backups, AutoCloseable {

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

  private final BackupConfig config;
  private final Database database;
  private final Archive archive;
  private final BooleanSupplier serves;
  private final Clock clock;
  private final Archiver archiver;
  private final Verifying verifying;
  private final Chore journal;
  private final Chore bases;
  private final List<Chore> beside;

  /// When the last step began that archived everything, by the monotonic clock.
  private volatile long complete = System.nanoTime();

  private volatile @Nullable String pruningFailure;
  private long nextUpkeep = System.nanoTime();
  private Set<String> told = Set.of();

  /// @param scratch a directory for this alone, on the file system of the database
  /// @param archive stays the caller's to close
  /// @param serves whether pins are kept in that database, and were not moved to another store
  public BackupWork(
      BackupConfig config,
      Path scratch,
      String host,
      Database database,
      Archive archive,
      BooleanSupplier serves,
      Clock clock) {
    this.config = config;
    this.database = database;
    this.archive = archive;
    this.serves = serves;
    this.clock = clock;
    this.archiver =
        new Archiver(
            database,
            archive,
            new Archiver.Options(host, scratch, config.baseEvery(), config.lease()),
            clock);
    this.verifying = new Verifying(database, archive, archiver, config, clock);
    this.journal =
        new Chore(
            "journal", config.every(), config.every(), this::archiveJournal, this::archiveRest);
    this.bases = new Chore("bases", LOOK, RETRY_MAX, this::keepBases, () -> {});
    this.beside =
        List.of(
            bases,
            new Chore("verification", LOOK, PATIENCE, verifying::step, () -> {}),
            new Chore("watch", SECOND, SECOND, this::watch, () -> {}));
  }

  public void start() {
    journal.start();
    beside.forEach(Chore::start);
  }

  private void archiveJournal() {
    long begun = System.nanoTime();
    archiver.step();
    complete = begun;
  }

  private void archiveRest() {
    try (archiver) {
      archiver.step();
    }
  }

  private void keepBases() throws IOException, InterruptedException {
    // Pruning first, and also while writes fail: it may be what a full target needs.
    if (archiver.progress() != null && System.nanoTime() - nextUpkeep >= 0) {
      pruningFailure = Chore.attempt(this::upkeep);
      nextUpkeep =
          System.nanoTime() + (pruningFailure == null ? UPKEEP_EVERY : RETRY_MAX).toNanos();
    }
    if (journal.failure() == null && archiver.base()) {
      LOG.atInfo().addKeyValue("to", archive.location()).log("the backup has a new base");
      nextUpkeep = System.nanoTime();
    }
  }

  private void upkeep() {
    archiver.survey();
    Pruning pruning = new Pruning(archive, config.keep(), clock);
    if (!pruning.isHeld()) {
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

  /// Bounds the journal, and logs each alert once, and its end.
  private void watch() throws InterruptedException {
    Map<String, String> alerts = new LinkedHashMap<>(status().alerts());
    put(alerts, "journal", Chore.attempt(database::trimJournal));
    alerts.forEach(
        (name, text) -> {
          if (!told.contains(name)) {
            LOG.atWarn().addKeyValue("alert", name).log("backup: {}", text);
          }
        });
    told.stream()
        .filter(name -> !alerts.containsKey(name))
        .forEach(name -> LOG.atInfo().addKeyValue("alert", name).log("backup: an alert is over"));
    told = alerts.keySet();
  }

  @Override
  public Status status() {
    // First: who sees that a verification has ended sees how.
    long verifications = verifying.ended();
    Archiver.Progress progress = archiver.progress();
    Duration lag = Duration.ofNanos(System.nanoTime() - complete);
    Map<String, String> alerts = new LinkedHashMap<>();
    put(alerts, "archiving", journal.failure());
    if (lag.compareTo(BEHIND.plus(config.every())) > 0) {
      alerts.put("behind", "the changes of the last " + lag.toSeconds() + " s may not be archived");
    }
    if (progress != null && progress.base() == null) {
      alerts.put("gap", "the newest changes cannot be restored until a new base is complete");
    }
    put(alerts, "base", bases.failure());
    put(alerts, "pruning", pruningFailure);
    put(alerts, "verification", verifying.failure());
    put(alerts, "unverified", verifying.overdue());
    if (!serves.getAsBoolean()) {
      alerts.put("store", "the pins were moved to another store, of which this is no backup");
    }
    return new Status(
        archive.location(),
        config.key() != null,
        progress == null ? 0 : progress.commit(),
        lag,
        progress == null ? null : progress.base(),
        verifying.verified(),
        verifications,
        alerts);
  }

  private static void put(Map<String, String> alerts, String name, @Nullable String text) {
    if (text != null) {
      alerts.put(name, text);
    }
  }

  @Override
  public long verify() {
    String failure = journal.failure();
    if (failure != null) {
      throw Verifying.notReady(failure);
    }
    return verifying.request();
  }

  /// Archives the last changes, and breaks off the rest. The database is still open.
  @Override
  public void close() {
    beside.forEach(Chore::cancel);
    journal.finish();
    String failure = journal.await(PATIENCE) ? journal.failure() : "the archive does not answer";
    if (failure != null) {
      LOG.warn("backup: the last changes wait for the next start: {}", failure);
      journal.cancel();
      journal.await(SECOND);
    }
    beside.forEach(chore -> chore.await(PATIENCE));
  }
}
