package dev.pinfold.pins.reconcile;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.Lease;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.work.Arrivals;
import dev.pinfold.pins.work.PinWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs the sweeps, the queue of pins that they fill, and the rebalance. A sweep whose remaining
/// pins cannot proceed is parked until the fleet changes.
///
/// Thread-safe. It starts no thread, and makes progress only in [#step].
public final class Reconciler {

  /// A page of a scan takes about as long as this many steps of a rebalance.
  private static final int REBALANCE_STEPS_PER_PAGE = 8;

  /// The most sweeps that select pins at a time, which limits the queue.
  private static final int SELECTING_MAX = 32;

  /// Limits the delay of the other tasks on the same thread.
  private static final long REST_NANOS_MAX = Duration.ofMillis(50).toNanos();

  /// The result of one step.
  public enum Step {
    /// There is no work, or all of it has to wait.
    IDLE,
    /// The page needed no change, and no urgent sweep is ready.
    SCANNED,
    /// Copies have started.
    COPIED,
    /// The next step should follow immediately.
    BUSY
  }

  /// The state of repairs.
  ///
  /// @param suspended the peers whose outage suspends reallocation; empty if it is not suspended
  /// @param transfers the copies in flight that this server counts
  public record Status(
      Set<String> suspended,
      int sweeps,
      int transfers,
      long transferBytes,
      List<Obstacle> obstacles,
      List<ModeChanges.Drain> drains,
      RepairLimits limits) {}

  private final Fleet fleet;
  private final SweepQueue queue;
  private final SweepTriggers triggers;
  private final Transfers transfers;
  private final ModeChanges modes;
  private final Rebalancer rebalancer;
  private final Lease<Lease.Plain> lease;
  private final ReconcilerContext context;
  private final PinVisitor visitor;
  private final InstantSource timer;
  private final Map<SweepId, Sweep> running = new LinkedHashMap<>();
  private final Pacer pacer;

  /// The steps in which the rebalance has started copies since a scan last had its turn.
  private int rebalanceSteps;

  /// The timeline to which the state in memory belongs; null before the first step.
  private @Nullable String timeline;

  /// The remaining rest of the one thread that calls [#step].
  private long restNanos;

  private volatile Runnable onWake = () -> {};
  private volatile boolean repairing;
  private volatile boolean confirming;
  private volatile int pending;
  private volatile List<ModeChanges.Drain> drains = List.of();
  private volatile List<Obstacle> obstacles = List.of();

  public Reconciler(
      PinStore store,
      PinWriter writer,
      Arrivals arrivals,
      HealthMonitor health,
      Registry registry,
      Fleet fleet,
      Pacer pacer,
      InstantSource clock) {
    this.fleet = fleet;
    this.pacer = pacer;
    this.timer = SteadyClock.timer(clock);
    this.queue = new SweepQueue(registry, fleet);
    this.triggers = new SweepTriggers(store, registry, fleet, queue);
    this.transfers = new Transfers(store, fleet, timer);
    this.modes =
        new ModeChanges(store, new PendingUploads(store, registry), fleet, queue, this::wake);
    this.context =
        new ReconcilerContext(
            store,
            health,
            writer,
            arrivals,
            fleet,
            queue,
            new PinQueue(timer),
            transfers,
            modes,
            pacer,
            clock);
    this.visitor = new PinVisitor(context);
    this.rebalancer = new Rebalancer(context, registry, this::wake);
    this.lease = Lease.of(registry, "holder", clock, Duration.ofSeconds(6)).preempt();
  }

  public SweepTriggers triggers() {
    return triggers;
  }

  public ModeChanges modes() {
    return modes;
  }

  public Rebalancer rebalancer() {
    return rebalancer;
  }

  /// Returns the number of sweeps that are not parked, as of the last step.
  public int pending() {
    return pending;
  }

  /// Returns whether a sweep, a copy or the scan for the health counts is in progress.
  public boolean isBusy() {
    return pending > 0 || transfers.count() > 0 || context.health().isScanning();
  }

  /// Returns the state as of the last step, without reading the store.
  public Status status() {
    return new Status(
        fleet.state().suspended(),
        pending,
        transfers.count(),
        transfers.bytes(),
        obstacles,
        drains,
        fleet.limits());
  }

  /// Frees the window of a fetch that has ended.
  public void reported(String peer, Cid cid) {
    if (transfers.reported(peer, cid)) {
      wake();
    }
  }

  /// Records a failed fetch after which its pin has released the peer.
  public void moveFailed(String peer, Cid cid) {
    context.pins().moveFailed(cid, peer);
  }

  /// Lets a drain that waits for a peer's sync continue.
  public void heartbeatReceived() {
    if (confirming) {
      wake();
    }
  }

  /// Sets the action that requests an early step.
  public void onWake(Runnable action) {
    onWake = action;
  }

  private void wake() {
    onWake.run();
  }

  /// Does a limited amount of work, rests in proportion to it, and returns whether more is ready.
  public boolean step() {
    boolean more = true;
    if (restNanos == 0) {
      long start = System.nanoTime();
      Step step = advance();
      Pacer.Work work =
          switch (step) {
            // Each finished copy causes a step, even if no window has opened.
            case IDLE -> transfers.count() > 0 ? Pacer.Work.SCAN : Pacer.Work.URGENT;
            case SCANNED -> Pacer.Work.SCAN;
            case COPIED -> repairing ? Pacer.Work.REPAIR : Pacer.Work.MOVE;
            case BUSY -> Pacer.Work.URGENT;
          };
      restNanos = pacer.restAfter(work, start, System.nanoTime()).toNanos();
      more = step != Step.IDLE;
    }
    long slice = Math.min(REST_NANOS_MAX, restNanos);
    restNanos -= slice;
    LockSupport.parkNanos(slice);
    return more;
  }

  /// Does the work of [#step] without resting.
  public synchronized Step advance() {
    String current = context.store().history();
    if (!current.equals(timeline)) {
      lease.observe();
      discardMemory();
      timeline = current;
    }
    triggers.checkScans();
    triggers.checkMisplaced(context.health().counts().of(PinHealth.MISPLACED) > 0, timer.instant());
    Map<SweepId, SweepRecord> all = queue.all();
    if (queue.mergeJoined(all)) {
      all = queue.all();
    }
    FleetState state = fleet.state();
    transfers.refresh(state);
    List<Map.Entry<SweepId, SweepRecord>> ready = select(all, state);
    context.pins().refresh(state);
    boolean rebalancing = rebalancer.isDue(state);
    if (ready.isEmpty() && !rebalancing && !context.pins().hasWork()) {
      return Step.IDLE;
    }
    Lease.Claim claim = lease.claim();
    if (claim != Lease.Claim.KEPT) {
      discardMemory();
    }
    if (claim == Lease.Claim.DENIED) {
      context.pins().cancelVisits();
      return Step.IDLE;
    }
    boolean skipScans = rebalancing && rebalanceSteps > 0;
    repairing =
        ready.stream().anyMatch(each -> rank(each) == 0 && each.getValue().result() == null);
    Step swept = sweep(ready, skipScans);
    Step balanced = rebalancing ? rebalancer.step(fleet.state(), repairing) : Step.IDLE;
    rebalanceSteps = balanced == Step.COPIED ? (rebalanceSteps + 1) % REBALANCE_STEPS_PER_PAGE : 0;
    return Collections.max(List.of(swept, balanced, skipScans ? Step.SCANNED : Step.IDLE));
  }

  private void discardMemory() {
    List.copyOf(running.keySet()).forEach(this::unload);
    transfers.clear();
    rebalancer.discardMemory();
  }

  private void unload(SweepId id) {
    Sweep sweep = running.remove(id);
    if (sweep != null) {
      context.pins().drop(sweep);
    }
  }

  /// Returns the sweeps that have work, in order, and publishes the totals.
  private List<Map.Entry<SweepId, SweepRecord>> select(
      Map<SweepId, SweepRecord> all, FleetState state) {
    for (Sweep sweep : List.copyOf(running.values())) {
      SweepRecord stored = all.get(sweep.id);
      if (stored == null || !stored.run().equals(sweep.run())) {
        unload(sweep.id);
      }
    }
    all.replaceAll(this::lowerExposure);
    List<Map.Entry<SweepId, SweepRecord>> ready =
        all.entrySet().stream()
            .filter(each -> isReady(each.getKey(), each.getValue(), state))
            .sorted(
                Comparator.comparingInt(Reconciler::rank)
                    .thenComparingInt(
                        each -> Math.max(Urgency.LAST_REPLICA, each.getValue().level())))
            .toList();
    Map<String, SweepRecord.Blocked> sums = new HashMap<>();
    all.values()
        .forEach(record -> record.obstacles().forEach(each -> SweepRecord.Blocked.add(sums, each)));
    obstacles = SweepRecord.Blocked.list(sums);
    pending = ready.size();
    drains =
        all.entrySet().stream()
            .filter(each -> each.getKey().isDrain() && state.isDraining(each.getKey().target()))
            .map(each -> modes.drain(each.getKey().target(), each.getValue(), state))
            .toList();
    confirming = ready.stream().anyMatch(each -> each.getValue().level() == Urgency.CONFIRMATION);
    return ready;
  }

  /// Records the unpins of a parked drain, which would otherwise hide later changes of its pins.
  private SweepRecord lowerExposure(SweepId id, SweepRecord record) {
    SweepRecord.Pass result = record.result();
    if (!id.isDrain() || !record.parked() || result == null) {
      return record;
    }
    Exposure now = modes.exposure(id.target());
    if (!now.isWithin(result.exposure()) || now.equals(result.exposure())) {
      return record;
    }
    SweepRecord lowered = record.withResult(result.with(now));
    queue.save(id, lowered);
    return lowered;
  }

  /// Repairs and drains wait neither for routine visits nor for a scan of all pins.
  private static int rank(Map.Entry<SweepId, SweepRecord> sweep) {
    if (sweep.getKey().isScan()) {
      return 2;
    }
    return sweep.getKey().isUrgent() ? 0 : 1;
  }

  private boolean isReady(SweepId id, SweepRecord record, FleetState state) {
    SweepRecord.Pass result = record.result();
    return !record.parked()
        || result == null
        || result.fleet() != state.fingerprint()
        || (id.isDrain() && !modes.isCurrent(result, id.target(), state))
        || hasElapsed(retryDelay(id, result), result.ended(), state.now());
  }

  /// A change of a pin can also remove its obstacle. The delay grows with the cost of a pass.
  private Duration retryDelay(SweepId id, SweepRecord.Pass result) {
    if (result.has(Obstacle.Reason.SLOW)) {
      // Most of the pins that a drain has visited have left its peer since.
      long pins =
          id.isDrain()
              ? context.store().placementCounts(id.target()).values().stream()
                  .mapToLong(Long::longValue)
                  .sum()
              : result.visited();
      return Duration.ofSeconds(3).plusMillis(pins);
    }
    return Duration.ofSeconds(id.isDrain() && !result.blocked().isEmpty() ? 20 : 600)
        .plusMillis(10 * result.visited());
  }

  /// Selects one page, and visits the queue. A routine sweep selects only while the queue is idle.
  private Step sweep(List<Map.Entry<SweepId, SweepRecord>> ready, boolean skipScans) {
    ready.stream().skip(SELECTING_MAX).map(Map.Entry::getKey).forEach(this::unload);
    Map<Boolean, List<SweepId>> byUrgency =
        ready.stream()
            .limit(SELECTING_MAX)
            .filter(each -> !skipScans || rank(each) < 2 || each.getKey().isUrgent())
            .collect(
                Collectors.partitioningBy(
                    each -> rank(each) == 0,
                    Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
    boolean selected = selectPage(byUrgency.getOrDefault(true, List.of()));
    Step step = visitor.step(fleet.state());
    if (!selected && step == Step.IDLE && selectPage(byUrgency.getOrDefault(false, List.of()))) {
      selected = true;
      step = visitor.step(fleet.state());
    }
    for (Sweep sweep : running.values()) {
      selected |= sweep.settle(fleet.state());
    }
    if (step.compareTo(Step.SCANNED) > 0 || (step == Step.IDLE && !selected)) {
      return step;
    }
    return ready.stream()
            .anyMatch(each -> each.getKey().isUrgent() && each.getValue().result() == null)
        ? Step.BUSY
        : Step.SCANNED;
  }

  /// Continues the first sweep that does not have to wait, and returns whether there was one.
  private boolean selectPage(List<SweepId> ids) {
    return ids.stream()
        .anyMatch(id -> PeriodicTask.attempt("the sweep " + id.stored(), () -> selectPage(id)));
  }

  private boolean selectPage(SweepId id) {
    Sweep sweep = running.get(id);
    if (sweep == null) {
      // Another server may have started the sweep for a change that this one has not read yet.
      fleet.refresh();
      SweepRecord stored = queue.get(id);
      if (stored == null) {
        return false;
      }
      sweep = new Sweep(id, stored, context);
      running.put(id, sweep);
    }
    return sweep.select(fleet.state());
  }

  /// Also returns true if `start` was recorded by a clock that was ahead by that much.
  static boolean hasElapsed(Duration time, Instant start, Instant now) {
    return Duration.between(start, now).abs().compareTo(time) >= 0;
  }
}
