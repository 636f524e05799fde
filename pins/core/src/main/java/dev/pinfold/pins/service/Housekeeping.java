package dev.pinfold.pins.service;

import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.TaskRunner;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.CountPolls;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.IndexBackfill;
import dev.pinfold.pins.background.PerRange;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.classes.ClassChanges;
import dev.pinfold.pins.classes.PolicyWatch;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.egress.AccessCleanup;
import dev.pinfold.pins.reconcile.SweepTriggers;
import dev.pinfold.pins.tiers.TierSchedule;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Lists the background tasks of a store that do short steps, and runs them in turn on one thread.
public final class Housekeeping implements AutoCloseable {

  /// They are in memory together, with their metadata.
  private static final int EXPIRE_MAX = 100;

  private static final int FORGET_MAX = 1_000;

  /// No client waits for the deletion of old operations, so it skips this many idle polls.
  private static final int FORGET_INTERVALS = 20;

  /// Peers whose queues are counted in a round.
  private static final int COUNTED_MAX = 8;

  /// Limits how long the space of a failed assignment stays reserved in an idle store.
  private static final int SKIPPED_COUNTS_MAX = 10;

  private static final Duration ROUND = Duration.ofSeconds(1);

  private final Services services;
  private final PinStore store;
  private final Peers peers;
  private final Ranges ranges;
  private final Interval refreshes;
  private final CountPolls queuePolls;
  private final TaskRunner runner;

  /// The last peer whose queue was counted; empty to begin.
  private String counted = "";

  Housekeeping(Services services) {
    this.services = services;
    this.store = services.store();
    this.peers = services.peers();
    this.ranges = services.ranges();
    Registry registry = services.registry();
    Clock clock = services.clock();
    ConfirmedClock confirmed = services.confirmedClock();
    PeerWork work = services.work();
    SweepTriggers sweeps = services.reconciler().triggers();
    // Peers are persisted at every second heartbeat, so no live one seems to be down.
    this.refreshes = Interval.started(clock, services.settings().heartbeat().dividedBy(2));
    this.queuePolls = new CountPolls(store, clock, SKIPPED_COUNTS_MAX);
    PeriodicTask reconciler = task("reconciler", services.reconciler()::step);
    services.reconciler().onWake(reconciler::wake);
    this.runner =
        new TaskRunner(
            "housekeeping",
            List.of(
                task("ranges", ranges::step),
                task(
                    "clock-jumps",
                    new ClockWatch(peers, work, sweeps, services.settings(), clock)::step),
                single("audit-retention", () -> services.audit().forget(confirmed.now())),
                single(
                    "session-expiry",
                    () -> confirmed.isConfirmed() && services.sessions().forget()),
                single("audit-index", new IndexBackfill(AuditLog.INDEX, store, registry)::step),
                single("token-index", new IndexBackfill(Tokens.INDEX, store, registry)::step),
                task("restore-mark", work.restoreMark()::step),
                task("size-disputes", work.sizeDisputes()::step),
                task("disk-space", work.space()::step),
                task("space-estimates", work.estimates()::step),
                task("owner-removals", services.departures()::step),
                task(
                    "class-changes",
                    new ClassChanges(
                            services.classes(),
                            registry,
                            ranges,
                            store,
                            services.writer(),
                            peers::candidates,
                            sweeps::visitOwner,
                            peers::olderWrite,
                            clock)
                        ::step),
                seldom(
                    "placement-policy",
                    new PolicyWatch(
                            registry,
                            services.settings().allocateBy(),
                            peers::topology,
                            sweeps::visitAll)
                        ::step),
                seldom("class-alerts", services.classAlerts()::step),
                divided(
                    "tiers",
                    range ->
                        new TierSchedule(services.tierChanges(), store, registry, range, clock)
                            ::step),
                divided(
                    "access-cleanup",
                    range -> new AccessCleanup(store, registry, range, clock)::step),
                task("metrics-history", services.history()::step),
                task("pin-health", () -> services.health().step(services.pacer())),
                task("confirmed-clock", confirmed::step),
                divided(
                    "request-expiry",
                    range -> () -> services.pins().expire(range, EXPIRE_MAX) == EXPIRE_MAX),
                task("peer-states", this::checkPeers),
                task("queue-lengths", this::countQueues),
                task("retentions", services.retentions()::step),
                reconciler,
                divided("operation-retention", this::operationRetention)));
  }

  /// @param step does a limited amount of work, and returns whether more is ready
  private PeriodicTask task(String name, BooleanSupplier step) {
    return new PeriodicTask(
        name,
        () -> Actor.SERVER.call(step::getAsBoolean) ? Duration.ZERO : untilNextRound(),
        ROUND);
  }

  /// Creates a task that one server of the store runs.
  private PeriodicTask single(String name, BooleanSupplier step) {
    return task(name, () -> ranges.holds(name) && step.getAsBoolean());
  }

  /// Creates a task for which no client waits. It skips most rounds if the store is remote.
  private PeriodicTask seldom(String name, BooleanSupplier step) {
    Interval polls = new Interval(services.clock(), store.idlePollInterval().multipliedBy(3));
    return task(name, () -> polls.take() && step.getAsBoolean());
  }

  /// Creates a task that has one step for each range of this server.
  private PeriodicTask divided(String name, Function<KeyRange, BooleanSupplier> steps) {
    PerRange<BooleanSupplier> held = new PerRange<>(ranges, Duty.HOUSEKEEPING, steps);
    return task(name, () -> held.step(BooleanSupplier::getAsBoolean));
  }

  /// All idle tasks run at the start of a round, so the thread wakes only once for them. A remote
  /// store is polled less often, but often enough to see the heartbeats of live peers.
  private Duration untilNextRound() {
    Duration idle =
        Collections.min(
            List.of(store.idlePollInterval(), services.settings().heartbeat().dividedBy(3)));
    long round =
        (idle.compareTo(ROUND) <= 0 || services.reconciler().isBusy() ? ROUND : idle).toNanos();
    return Duration.ofNanos(round - Math.floorMod(System.nanoTime(), round));
  }

  public void start() {
    runner.start(Thread.ofPlatform().daemon(), Duration.ZERO);
  }

  /// Runs one step of each task on the calling thread, and returns whether one has more work.
  public boolean round() {
    return runner.runOnce();
  }

  private boolean checkPeers() {
    SweepTriggers sweeps = services.reconciler().triggers();
    if (refreshes.take()) {
      peers.poll();
      sweeps.repeatDue();
    }
    sweeps.checkPeers();
    return false;
  }

  private BooleanSupplier operationRetention(KeyRange range) {
    // All operations before this time have been deleted.
    AtomicReference<Instant> forgotten = new AtomicReference<>(Instant.EPOCH);
    return () -> {
      Instant now = services.confirmedClock().now();
      if (now == null) {
        return false;
      }
      Instant before = now.minus(services.settings().operationsKept());
      Duration interval = store.idlePollInterval().multipliedBy(FORGET_INTERVALS);
      if (Duration.between(forgotten.get(), before).abs().compareTo(interval) < 0) {
        return false;
      }
      boolean more = store.forget(range, before, FORGET_MAX) == FORGET_MAX;
      if (!more) {
        forgotten.set(before);
      }
      return more;
    };
  }

  /// Counts the queues of the next peers, for allocations.
  private boolean countQueues() {
    if (counted.isEmpty() && !queuePolls.take()) {
      return false;
    }
    List<Peer> some = peers.after(counted, COUNTED_MAX);
    for (Peer peer : some) {
      peers.space(peer.id()).refresh(store, peer.id());
      Map<PlacementStatus, Long> counts = store.placementCounts(peer.id());
      peers.queued(
          peer.id(),
          counts.getOrDefault(PlacementStatus.QUEUED, 0L)
              + counts.getOrDefault(PlacementStatus.PINNING, 0L));
    }
    counted = some.size() < COUNTED_MAX ? "" : some.getLast().id();
    return false;
  }

  @Override
  public void close() {
    runner.close();
  }
}
