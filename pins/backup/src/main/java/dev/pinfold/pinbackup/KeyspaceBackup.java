package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.ExportJob;
import dev.pinfold.backup.ExportWriter;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Pruning;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.ChangeHistory;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.move.Backend;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Backs up the CQL store with full exports and archived changes, verifies them and prunes them.
///
/// Every server of the keyspace runs this. The archive's newest export and verification show what
/// is due, and leases and ranges divide the work among the servers. Thread-safe.
public final class KeyspaceBackup implements RunningBackup {

  private static final Logger LOG = LoggerFactory.getLogger(KeyspaceBackup.class);
  private static final Duration TICK = Duration.ofMillis(200);
  private static final Duration LOOK_MAX = Duration.ofMinutes(1);
  private static final Duration RESTING_LOOK_MAX = Duration.ofMinutes(15);
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /// A test restore reads the whole keyspace, so a failed one is not repeated sooner.
  private static final Duration RETRY_MAX = Duration.ofMinutes(15);

  /// Each interval with changes adds an object, and those are not merged.
  private static final Duration SEGMENT_MIN = Duration.ofSeconds(10);

  /// Work that runs on a schedule, and waits before it is retried.
  private final class Chore {
    private volatile @Nullable String failure;
    private Instant tried = Instant.EPOCH;

    boolean mayRun(Duration backoff) {
      return failure == null
          || isOver(tried, Collections.min(List.of(config.baseEvery(), backoff)));
    }

    void run(BackupTask.Step step) throws InterruptedException {
      failure = BackupTask.attempt(step);
      tried = clock.instant();
    }
  }

  private final BackupSchedule config;
  private final Supplier<Backend> store;
  private final Archive archive;
  private final ExportWriter writer;
  private final ExportJob job;
  private final ChangeArchiver archiver;
  private final BackupTask archiving;
  private final Duration interval;
  private final Interval restingLooks;
  private final ExportTrial trial;
  private final Clock clock;
  private final ConfirmedClock confirmed;
  private final Instant started;
  private final List<BackupTask> tasks;
  private final Chore exporting = new Chore();
  private final Chore pruning = new Chore();
  private final Chore verifying = new Chore();

  // Sequence numbers of verifications.
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong wanted = new AtomicLong();
  private volatile long ended;

  private volatile @Nullable String archiveFailure;
  private volatile @Nullable Export newest;
  private volatile Verification.@Nullable Passed passed;
  private volatile boolean looked;
  private long nextLook = System.nanoTime();

  /// The export that failed its verification, and must be replaced.
  private @Nullable Export damaged;

  /// @param holder a name that no other running server has
  /// @param archive the archive, which the caller closes
  public KeyspaceBackup(
      BackupSchedule config,
      String holder,
      Supplier<Backend> store,
      ChangeHistory history,
      Ranges ranges,
      Archive archive,
      Clock clock,
      ConfirmedClock confirmed) {
    this.confirmed = confirmed;
    this.config = config;
    this.store = store;
    this.archive = archive;
    this.writer = new ExportWriter(archive, holder, config.lease(), clock);
    this.job =
        new ExportJob(
            archive, holder, config.lease(), clock, new KeyspaceContent(store, history, clock));
    this.archiver = new ChangeArchiver(history, ranges, archive, holder, config.lease(), clock);
    this.interval =
        Collections.max(
            List.of(
                config.every(),
                Collections.min(List.of(SEGMENT_MIN, config.lease().dividedBy(3)))));
    this.archiving =
        new BackupTask(
            "changes",
            interval,
            interval.multipliedBy(2),
            this::archiveChanges,
            this::archiveLastChanges);
    this.restingLooks = new Interval(clock, RESTING_LOOK_MAX);
    this.trial = new ExportTrial(archive);
    this.clock = clock;
    this.started = clock.instant();
    AlertLog log = new AlertLog(archive.location());
    this.tasks =
        List.of(
            new BackupTask("exports", TICK, TICK.multipliedBy(2), this::step, () -> {}),
            new BackupTask("ranges", TICK.multipliedBy(5), interval, archiver::join, () -> {}),
            new BackupTask("watch", TICK, PATIENCE, () -> log.update(status().alerts()), () -> {}));
  }

  public void start() {
    archiving.start();
    tasks.forEach(BackupTask::start);
  }

  private void archiveChanges() throws IOException {
    archiver.step(store.get());
  }

  private void archiveLastChanges() throws IOException {
    archiver.finish(store.get());
  }

  private void step() throws InterruptedException {
    if (System.nanoTime() - nextLook >= 0 && (restingLooks.isDue() || !mayRest())) {
      restingLooks.restart();
      archiveFailure = BackupTask.attempt(this::doWhatIsDue);
      Duration pause =
          Collections.min(
              List.of(
                  config.baseEvery().dividedBy(4), LOOK_MAX, isExportDue() ? interval : LOOK_MAX));
      nextLook = System.nanoTime() + pause.toNanos();
    }
    if (wanted.get() > ended) {
      verifyNewest();
    }
  }

  private boolean mayRest() {
    return archiver.isResting()
        && status().alerts().isEmpty()
        && !isExportDue()
        && !isVerificationDue();
  }

  private void doWhatIsDue() throws IOException, InterruptedException {
    String database = store.get().pins().history();
    writer.requireOwn(database);
    look();
    archiveFailure = null;
    ChangeArchive.Head head = archiver.head();
    // While a server of release 1.0.0 is running, it takes the full backups in its own format.
    if (head != null && store.get().pins().isUpgraded() && exporting.mayRun(config.lease())) {
      exporting.run(() -> export(database, head));
    }
    if (isVerificationDue()) {
      withLease(
          database,
          () -> {
            if (isVerificationDue()) {
              verifyNewest();
            }
          });
    }
  }

  /// Runs a step with the archive's current state, unless another server holds the lease.
  private void withLease(String database, BackupTask.Step step)
      throws IOException, InterruptedException {
    try (ExportWriter.Turn _ = writer.takeTurn(database)) {
      look();
      step.run();
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.BACKUP_IN_USE)) {
        throw e;
      }
      LOG.debug("another server is working on the backup");
    }
  }

  /// Reads the archive's state. Another server's success also ends this server's failures.
  private void look() {
    List<Export> all = Export.list(archive);
    Export last = all.isEmpty() ? null : all.getLast();
    Verification.Passed verified = Verification.last(archive);
    if (!Objects.equals(last, newest)) {
      exporting.failure = null;
      pruning.failure = null;
    }
    if (verified != null && verified.at().isAfter(verifying.tried)) {
      verifying.failure = null;
    }
    newest = last;
    passed = verified;
    looked = true;
  }

  private boolean isExportDue() {
    Export last = newest;
    return last == null
        || last.equals(damaged)
        || !isContinued(last.change())
        || isOver(last.began(), config.baseEvery());
  }

  /// Returns whether all changes after a number are being archived.
  private boolean isContinued(long change) {
    ChangeArchive.Head head = archiver.head();
    return head != null && head.origin() <= change;
  }

  /// Returns whether a gap in the archived changes follows the newest export, as after a long
  /// outage. A test restore would report it as damage, although a full backup is already due.
  private boolean hasGap() {
    Export last = newest;
    ChangeArchive.Head head = archiver.head();
    return last != null && head != null && head.origin() > last.change();
  }

  private boolean isVerificationDue() {
    Verification.Passed last = passed;
    return newest != null
        && !hasGap()
        && !config.verifyEvery().isZero()
        && verifying.mayRun(RETRY_MAX)
        && (last == null || verifying.failure != null || isOver(last.at(), config.verifyEvery()));
  }

  /// A time in the future comes from a wrong clock, so the absolute difference is used.
  private boolean isOver(Instant since, Duration length) {
    return Duration.between(since, clock.instant()).abs().compareTo(length) >= 0;
  }

  /// Starts a full backup if one is due, and takes part in the unfinished one.
  private void export(String database, ChangeArchive.Head head)
      throws IOException, InterruptedException {
    boolean starting = isExportDue() && unfinished() == null;
    if (starting || exporting.failure != null) {
      // Pruning needs no lease and no writes, so it can free a full destination.
      pruning.run(this::prune);
    }
    if (starting) {
      withLease(database, () -> begin(head));
    }
    ExportJob.Plan plan = unfinished();
    if (plan != null && job.work(plan)) {
      withLease(database, () -> finish(plan));
    }
  }

  private ExportJob.@Nullable Plan unfinished() {
    ExportJob.Plan plan = ExportJob.plan(archive);
    return plan != null && isContinued(plan.change()) ? plan : null;
  }

  private void begin(ChangeArchive.Head head) {
    if (isExportDue() && unfinished() == null) {
      long pins = store.get().pins().pinCount();
      job.begin(head, pins, KeyspaceContent.parts(pins));
    }
  }

  private void finish(ExportJob.Plan plan) throws IOException, InterruptedException {
    ChangeArchive.Head head = archiver.head();
    Export export = head != null && plan.equals(unfinished()) ? job.finish(plan, head) : null;
    if (export != null) {
      if (hasGap()) {
        // A test restore may have run into the gap before this server knew of it.
        verifying.failure = null;
      }
      newest = export;
      LOG.atInfo()
          .addKeyValue("to", archive.location())
          .addKeyValue("pins", export.pins())
          .log("keyspace backup completed");
      pruning.run(this::prune);
    }
  }

  private void prune() {
    Pruning plan = new Pruning(archive, config.keep(), clock);
    if (confirmed.isConfirmed() && !plan.isHeld()) {
      plan.run();
    }
  }

  private void verifyNewest() throws InterruptedException {
    long number = begun.incrementAndGet();
    verifying.run(() -> {
      Backend live = store.get();
      writer.requireOwn(live.pins().history());
      Export export = Export.upTo(archive, Moment.NEWEST).getFirst();
      Path scratch = config.verifyIn().resolve("backup-trial-" + live.pins().history());
      try {
        KeyspacePoint point = KeyspacePoint.toVerify(export, archive, Moment.NEWEST);
        long pins = trial.run(point, scratch, live.pins(), _ -> {});
        Verification.Passed now =
            new Verification.Passed(clock.instant(), point.time(), point.change(), pins);
        Verification.record(archive, now);
        passed = now;
      } catch (ProblemException e) {
        if (e.problem().kind() == Problem.Kind.CORRUPT) {
          damaged = export;
        }
        throw e;
      }
    });
    ended = number;
  }

  @Override
  public long verify() {
    String failure = archiveFailure;
    if (failure != null) {
      throw BackupVerifier.notReady(failure);
    }
    return wanted.accumulateAndGet(begun.get() + 1, Math::max);
  }

  @Override
  public Status status() {
    // Read this first, so that a caller who sees a finished verification also sees its result.
    long verifications = ended;
    Export last = newest;
    Verification.Passed verified = passed;
    ChangeArchive.Head head = archiver.head();
    boolean continued = last != null && isContinued(last.change());
    Instant based = last == null ? started : last.began();
    Instant covered = last != null && continued ? KeyspacePoint.latest(last, head) : based;
    Map<String, String> alerts = new LinkedHashMap<>();
    BackupWork.put(alerts, "archiving", archiving.failure());
    BackupWork.put(alerts, "archiving", archiveFailure);
    if (last == null && looked) {
      alerts.put("gap", "nothing can be restored until the first backup completes");
    }
    Duration allowed =
        (last == null ? config.baseEvery() : interval).multipliedBy(2).plus(LOOK_MAX);
    // A server that has just started may not have read the extent of the archived changes yet.
    if (isOver(covered, allowed) && (head != null || isOver(started, interval))) {
      alerts.put("behind", "changes since " + covered + " may not be in any backup");
    }
    if (last != null && isOver(based, config.baseEvery().multipliedBy(2).plus(LOOK_MAX))) {
      alerts.put("base", "the newest full backup started at " + based);
    }
    BackupWork.put(alerts, "base", exporting.failure);
    BackupWork.put(alerts, "pruning", pruning.failure);
    BackupWork.put(alerts, "verification", verifying.failure);
    Instant since = verified == null ? started : verified.at();
    if (!config.verifyEvery().isZero()
        && isOver(since, config.verifyEvery().multipliedBy(2).plus(LOOK_MAX))) {
      alerts.put("unverified", "no test restore has succeeded since " + since);
    }
    return new Status(
        archive.location(),
        config.encrypted(),
        last == null ? 0 : ChangeArchive.numberOf(covered),
        Duration.between(covered, clock.instant()).abs(),
        last == null ? null : last.ended(),
        verified == null
            ? null
            : new Verified(verified.at(), verified.commit(), verified.documents()),
        verifications,
        alerts);
  }

  @Override
  public Archive.Traffic traffic() {
    return archive.traffic();
  }

  /// Archives the last changes, and leaves an unfinished part to another server.
  public void close() {
    archiving.finish();
    tasks.forEach(BackupTask::cancel);
    tasks.forEach(task -> task.await(PATIENCE));
    if (!archiving.await(PATIENCE)) {
      archiving.cancel();
    }
  }
}
