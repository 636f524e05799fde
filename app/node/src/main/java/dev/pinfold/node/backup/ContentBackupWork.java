package dev.pinfold.node.backup;

import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.contentbackup.ContentAlerts;
import dev.pinfold.contentbackup.ContentBackup;
import dev.pinfold.contentbackup.archive.ArchiveOptions;
import dev.pinfold.contentbackup.archive.ArchiveStatus;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.contentbackup.archive.Coverage;
import dev.pinfold.http.admin.parts.ContentBackups;
import dev.pinfold.node.config.ContentBackupConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.role.Identity;
import dev.pinfold.node.store.Backends;
import dev.pinfold.pinbackup.AlertLog;
import dev.pinfold.pinbackup.BackupTask;
import dev.pinfold.pins.service.Services;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Runs the content backup for one leader term. The archive and the scheduling of exports have
/// separate threads, so that the backlog stays current while the destination hangs.
///
/// Thread-safe.
final class ContentBackupWork {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final ContentBackupConfig config;
  private final ContentArchive archive;
  private final ContentBackup backup;
  private final Clock clock;
  private final List<BackupTask> tasks;

  private ContentBackupWork(
      ContentBackupConfig config, ContentArchive archive, ContentBackup backup, Clock clock) {
    this.config = config;
    this.archive = archive;
    this.backup = backup;
    this.clock = clock;
    AlertLog log = new AlertLog(config.to());
    this.tasks =
        List.of(
            new BackupTask(
                "content-archive", TICK, BACKOFF_MAX, () -> repeat(archive::step), archive::close),
            new BackupTask(
                "content-exports", TICK, BACKOFF_MAX, () -> repeat(backup::step), () -> {}),
            new BackupTask(
                "content-watch", TICK, BACKOFF_MAX, () -> log.update(status().alerts()), () -> {}));
  }

  /// Reads the key and starts the background work, without contacting the destination.
  ///
  /// @param closing stops everything that was started
  static ContentBackupWork start(
      ContentBackupConfig config, Part.Context context, Closing closing) {
    Services services = context.store().services();
    Target target = Archives.target(config);
    closing.add("content destination", target::close);
    ContentArchive archive =
        new ContentArchive(target, Archives.key(config.key()), services, options(config, context));
    ContentBackup backup =
        new ContentBackup(
            services,
            archive,
            new ContentBackup.Settings(
                config.backfillRate(), context.store().config().cluster().owner()));
    ContentBackupWork work = new ContentBackupWork(config, archive, backup, services.clock());
    closing.add("content backup", work::close);
    context.takedownListeners().add(archive::review);
    work.tasks.forEach(BackupTask::start);
    return work;
  }

  private static ArchiveOptions options(ContentBackupConfig config, Part.Context context) {
    SecureRandom random = new SecureRandom();
    return new ArchiveOptions(
        // Unlike the database's id, the peer ID survives a store migration and a keyspace restore.
        Identity.of(context.store().services().registry(), random).id(),
        Backends.host() + ":" + context.store().config().data().toAbsolutePath().normalize(),
        new Coverage(config.excludedClasses()),
        config.keep(),
        config.verifyRate(),
        config.verifyEvery(),
        ArchiveOptions.defaultSegmentBytes(),
        context.scratch().apply("content-backup"),
        MemoryPool.ofProcess(),
        Thread::startVirtualThread,
        random);
  }

  /// Repeats a step while it has more work, for one tick. The next tick then follows immediately.
  private static void repeat(BooleanSupplier step) {
    long begun = System.nanoTime();
    boolean more = true;
    while (more && System.nanoTime() - begun < TICK.toNanos()) {
      more = step.getAsBoolean();
    }
  }

  ContentArchive archive() {
    return archive;
  }

  ContentBackup backup() {
    return backup;
  }

  ContentBackups.Status status() {
    ArchiveStatus stored = archive.status();
    ContentBackup.Backlog backlog = backup.backlog();

    Instant now = clock.instant();
    Duration age = ContentAlerts.age(backlog, now);
    String failure =
        tasks.stream().map(BackupTask::failure).filter(Objects::nonNull).findFirst().orElse(null);
    return new ContentBackups.Status(
        config.key() != null,
        config.keep(),
        stored,
        backlog,
        age,
        ContentAlerts.of(stored, backlog, now, failure));
  }

  /// An unresponsive destination must not delay a failover, so its lease is then left to expire.
  private void close() {
    tasks.forEach(BackupTask::finish);
    for (BackupTask task : tasks) {
      if (!task.await(STOP_TIMEOUT)) {
        task.cancel();
        task.await(STOP_TIMEOUT);
      }
    }
    backup.close();
  }
}
