package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.Throttle;
import dev.pinfold.pins.work.Arrivals;
import dev.pinfold.pins.work.PinWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Runs the sweeps and the rebalance, most urgent work first. Work that waits for a transfer window
/// lets other work pass. A sweep whose pins cannot proceed is parked until the fleet changes.
///
/// Thread-safe. It starts no thread, and makes progress only in [#step].
public final class Reconciler {

  /// A page of a scan takes about as long as this many steps of a rebalance.
  private static final int REBALANCE_STEPS_PER_PAGE = 8;

  /// Limits the pages in memory.
  private static final int WAITING_MAX = 32;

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
  private final ReconcilerLease lease;
  private final Sweep.Context context;
  private final Map<SweepId, Sweep> running = new HashMap<>();
  private final Semaphore wakeUp = new Semaphore(0);
  private final Pacer pacer;

  /// The steps in which the rebalance has started copies since a scan last had its turn.
  private int rebalanceSteps;

  private volatile boolean repairing;
  private volatile boolean switched;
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
      Fleet fleet) {
    this.fleet = fleet;
    this.queue = new SweepQueue(registry, fleet);
    this.triggers = new SweepTriggers(store, registry, fleet, queue);
    this.transfers = new Transfers(store, fleet);
    this.modes =
        new ModeChanges(store, new PendingUploads(store, registry), fleet, queue, this::wake);
    this.pacer = new Pacer(writer::requestNanos, System.nanoTime());
    this.context =
        new Sweep.Context(
            store,
            health,
            writer,
            arrivals,
            fleet,
            queue,
            transfers,
            modes,
            pacer,
            new Throttle(pacer::isLoaded),
            new FailedMoves());
    this.rebalancer = new Rebalancer(context, registry, this::wake);
    this.lease =
        new ReconcilerLease(registry, "holder", Duration.ofSeconds(6), this::discardMemory);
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

  /// Restarts all sweeps, because the new store lists a peer's pins in another order.
  public void storeSwitched() {
    switched = true;
  }

  /// Frees the window of a fetch that has ended.
  public void reported(String peer, Cid cid) {
    if (transfers.reported(peer, cid)) {
      wake();
    }
  }

  /// Records a failed fetch after which its pin has released the peer.
  public void moveFailed(String peer, Cid cid) {
    context.failedMoves().add(cid, peer, fleet.now());
  }

  /// Lets a drain that waits for a peer's sync continue.
  public void heartbeatReceived() {
    if (confirming) {
      wake();
    }
  }

  /// Ends the current or next call of [#await].
  public void wake() {
    if (wakeUp.availablePermits() == 0) {
      wakeUp.release();
    }
  }

  /// Waits until a step may find new work, and returns false after the timeout.
  public boolean await(Duration timeout) throws InterruptedException {
    return timeout.isPositive()
        ? wakeUp.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)
        : wakeUp.tryAcquire();
  }

  /// Does a limited amount of work, rests in proportion to it, and returns whether more is ready.
  public boolean step() {
    long rest = pacer.takeRest();
    if (rest > 0) {
      LockSupport.parkNanos(rest);
      return true;
    }
    long start = System.nanoTime();
    Step step = advance();
    // Each finished copy causes a step, even if no window has opened.
    Step paced = step == Step.IDLE && transfers.count() > 0 ? Step.SCANNED : step;
    pacer.record(paced, repairing, start, System.nanoTime());
    LockSupport.parkNanos(pacer.takeRest());
    return step != Step.IDLE;
  }

  /// Runs a step of the health counts at the pace of the sweeps, and returns whether more is ready.
  public boolean countHealth() {
    return context.health().step(new Throttle(pacer::isLoaded));
  }

  /// Does the work of [#step] without resting.
  public synchronized Step advance() {
    lease.start();
    if (switched) {
      queue.all().forEach((id, record) -> queue.begin(id, record.cids));
      discardMemory();
      switched = false;
    }
    triggers.checkScans();
    triggers.checkMisplaced(context.health().counts().misplacedSince(), context.failedMoves());
    Map<SweepId, SweepRecord> all = queue.all();
    if (queue.mergeJoined(all)) {
      all = queue.all();
    }
    FleetState state = fleet.state();
    transfers.refresh(state);
    List<Map.Entry<SweepId, SweepRecord>> ready = select(all, state);
    boolean rebalancing = rebalancer.isDue(state);
    if (ready.isEmpty() && !rebalancing) {
      return Step.IDLE;
    }
    if (!lease.acquire(state.now())) {
      discardMemory();
      return Step.IDLE;
    }

    boolean skipScans = rebalancing && rebalanceSteps > 0;
    Step swept =
        sweep(
            ready.stream()
                .filter(each -> !skipScans || !each.getKey().isScan() || each.getKey().isUrgent())
                .toList());
    repairing = ready.stream().anyMatch(each -> rank(each) == 0 && each.getValue().result == null);
    Step balanced = rebalancing ? rebalancer.step(fleet.state(), repairing) : Step.IDLE;
    rebalanceSteps = balanced == Step.COPIED ? (rebalanceSteps + 1) % REBALANCE_STEPS_PER_PAGE : 0;
    return Collections.max(List.of(swept, balanced, skipScans ? Step.SCANNED : Step.IDLE));
  }

  private void discardMemory() {
    running.clear();
    transfers.clear();
    rebalancer.discardMemory();
  }

  /// Returns the sweeps that have work, in order, and publishes the totals.
  private List<Map.Entry<SweepId, SweepRecord>> select(
      Map<SweepId, SweepRecord> all, FleetState state) {
    running
        .entrySet()
        .removeIf(
            each -> {
              SweepRecord stored = all.get(each.getKey());
              return stored == null || !stored.run.equals(each.getValue().record().run);
            });
    running.forEach(
        (id, sweep) -> {
          if (sweep.isLoaded()) {
            all.put(id, sweep.record());
          }
        });
    all.forEach(this::lowerExposure);
    List<Map.Entry<SweepId, SweepRecord>> ready =
        all.entrySet().stream()
            .filter(each -> isReady(each.getKey(), each.getValue(), state))
            .sorted(
                Comparator.comparingInt(Reconciler::rank)
                    .thenComparingInt(
                        each -> Math.max(Urgency.LAST_REPLICA, each.getValue().level)))
            .toList();
    Map<Obstacle.Reason, Obstacle> sums = new EnumMap<>(Obstacle.Reason.class);
    all.values().forEach(record -> record.obstacles().forEach(each -> each.addTo(sums)));
    obstacles = List.copyOf(sums.values());
    pending = ready.size();
    drains =
        all.entrySet().stream()
            .filter(each -> each.getKey().isDrain() && state.isDraining(each.getKey().target()))
            .map(each -> modes.drain(each.getKey().target(), each.getValue(), state))
            .toList();
    confirming = ready.stream().anyMatch(each -> each.getValue().level == Urgency.CONFIRMATION);
    return ready;
  }

  /// Records the unpins of a parked drain, which would otherwise hide later changes of its pins.
  private void lowerExposure(SweepId id, SweepRecord record) {
    SweepRecord.Pass result = record.result;
    if (id.isDrain() && record.parked && result != null) {
      Exposure now = modes.exposure(id.target());
      if (now.isWithin(result.exposure) && !now.equals(result.exposure)) {
        result.exposure = now;
        context.queue().save(id, record);
      }
    }
  }

  /// Repairs and drains wait neither for routine visits nor for a scan of all pins.
  private static int rank(Map.Entry<SweepId, SweepRecord> sweep) {
    if (sweep.getKey().isScan()) {
      return 2;
    }
    return sweep.getKey().isUrgent() ? 0 : 1;
  }

  private boolean isReady(SweepId id, SweepRecord record, FleetState state) {
    SweepRecord.Pass result = record.result;
    return !record.parked
        || result == null
        || result.fleet != state.fingerprint()
        || (id.isDrain() && !modes.isCurrent(result, id.target(), state))
        || hasElapsed(retryDelay(id, result), result.ended, state.now());
  }

  /// A change of a pin can also remove its obstacle. The delay grows with the cost of a pass.
  private Duration retryDelay(SweepId id, SweepRecord.Pass result) {
    if (result.obstacles.containsKey(Obstacle.Reason.SLOW)) {
      // Most of the pins that a drain has visited have left its peer since.
      long pins =
          id.isDrain()
              ? context.store().placementCounts(id.target()).values().stream()
                  .mapToLong(Long::longValue)
                  .sum()
              : result.visited;
      return Duration.ofSeconds(3).plusMillis(pins);
    }
    return Duration.ofSeconds(id.isDrain() && !result.obstacles.isEmpty() ? 20 : 600)
        .plusMillis(10 * result.visited);
  }

  /// Continues the first sweep that does not have to wait.
  private Step sweep(List<Map.Entry<SweepId, SweepRecord>> ready) {
    ready.stream().skip(WAITING_MAX).map(Map.Entry::getKey).forEach(running::remove);
    for (int i = 0; i < Math.min(ready.size(), WAITING_MAX); i++) {
      SweepId id = ready.get(i).getKey();
      // After an exception, the sweep resumes from its stored record.
      Sweep sweep = running.remove(id);
      if (sweep == null) {
        // Another server may have started the sweep for a change that this one has not read yet.
        fleet.refresh();
        SweepRecord stored = queue.get(id);
        if (stored == null) {
          continue;
        }
        sweep = new Sweep(id, stored, context);
      }
      Step step = sweep.step(fleet.state());
      running.put(id, sweep);
      if (step != Step.IDLE) {
        boolean hurry =
            ready.stream()
                .skip(i)
                .anyMatch(each -> each.getKey().isUrgent() && each.getValue().result == null);
        return step == Step.SCANNED && hurry ? Step.BUSY : step;
      }
    }
    return Step.IDLE;
  }

  /// Also returns true if `start` was recorded by a clock that was ahead by that much.
  static boolean hasElapsed(Duration time, Instant start, Instant now) {
    return Duration.between(start, now).abs().compareTo(time) >= 0;
  }
}
