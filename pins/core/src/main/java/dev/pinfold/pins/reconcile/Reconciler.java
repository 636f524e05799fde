package dev.pinfold.pins.reconcile;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.Ranges;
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
import java.util.Objects;
import java.util.Optional;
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
  /// @param transfers the copies in flight
  public record Status(
      Set<String> suspended,
      int sweeps,
      int transfers,
      long transferBytes,
      List<Obstacle> obstacles,
      List<ModeChanges.Drain> drains,
      RepairLimits limits) {}

  private static final Ranges.Topic<TransferShares.Share> IN_FLIGHT =
      new Ranges.Topic<>("transfers", TransferShares.Share.class);

  /// The name whose holder starts the sweeps that no change of a peer causes, and runs the
  /// rebalance.
  private static final String COORDINATOR = "reconciler";

  private final Fleet fleet;
  private final SweepQueue queue;
  private final SweepTriggers triggers;
  private final Transfers transfers;
  private final ModeChanges modes;
  private final Rebalancer rebalancer;
  private final Ranges ranges;
  private final SweepParts parts;
  private final ReconcilerContext context;
  private final PinVisitor visitor;
  private final InstantSource timer;
  private final Map<SweepParts.Id, Sweep> running = new LinkedHashMap<>();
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
      Ranges ranges,
      Fleet fleet,
      Pacer pacer,
      InstantSource clock) {
    this.fleet = fleet;
    this.pacer = pacer;
    this.timer = SteadyClock.timer(clock);
    this.queue = new SweepQueue(registry, fleet);
    this.triggers = new SweepTriggers(store, registry, fleet, queue);
    this.ranges = ranges;
    this.parts = new SweepParts(registry, ranges, queue, clock);
    this.transfers =
        new Transfers(store, fleet, ranges, new TransferShares(registry, ranges), timer);
    this.modes =
        new ModeChanges(store, new PendingUploads(store, registry), fleet, queue, this::wake);
    this.context =
        new ReconcilerContext(
            store,
            health,
            writer,
            arrivals,
            fleet,
            parts,
            new PinQueue(timer),
            transfers,
            modes,
            pacer,
            clock);
    this.visitor = new PinVisitor(context);
    this.rebalancer = new Rebalancer(context, registry, this::wake);
    ranges.publish(IN_FLIGHT, transfers::total);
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
    TransferShares.Share inFlight =
        ranges.others(IN_FLIGHT).stream().reduce(transfers.total(), TransferShares.Share::plus);
    return new Status(
        fleet.state().suspended(),
        pending,
        inFlight.copies(),
        inFlight.bytes(),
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

      discardMemory();
      timeline = current;
    }
    boolean coordinating = ranges.holds(COORDINATOR);
    triggers.checkScans();
    triggers.checkMisplaced(
        coordinating && context.health().counts().of(PinHealth.MISPLACED) > 0, timer.instant());
    Map<SweepId, SweepRecord> all = queue.all();
    if (coordinating && queue.mergeJoined(all)) {
      all = queue.all();
    }
    FleetState state = fleet.state();
    transfers.refresh(state);
    parts.merge(all, state);
    List<Map.Entry<SweepParts.Id, SweepRecord>> ready = select(all, state);
    publish(all, state);
    context.pins().refresh(state);
    boolean rebalancing = rebalancer.isDue(state) && coordinating;
    if (!coordinating) {
      rebalancer.discardMemory();
    }
    if (ranges.held(Duty.HOUSEKEEPING).isEmpty()) {
      context.pins().cancelVisits();
    }
    if (ready.isEmpty() && !rebalancing && !context.pins().hasWork()) {
      return Step.IDLE;
    }
    boolean skipScans = rebalancing && rebalanceSteps > 0;
    Step swept = sweep(ready, skipScans);

    Step balanced = rebalancing ? rebalancer.step(fleet.state(), repairing) : Step.IDLE;
    rebalanceSteps = balanced == Step.COPIED ? (rebalanceSteps + 1) % REBALANCE_STEPS_PER_PAGE : 0;
    return Collections.max(List.of(swept, balanced, skipScans ? Step.SCANNED : Step.IDLE));
  }

  private void discardMemory() {
    List.copyOf(running.keySet()).forEach(this::unload);
    parts.clear();
    transfers.clear();
    rebalancer.discardMemory();
  }

  private void unload(SweepParts.Id id) {
    Sweep sweep = running.remove(id);
    if (sweep != null) {
      context.pins().drop(sweep);
    }
  }

  /// Returns this server's parts that have work, in order.
  private List<Map.Entry<SweepParts.Id, SweepRecord>> select(
      Map<SweepId, SweepRecord> all, FleetState state) {
    Map<SweepParts.Id, SweepRecord> own = parts.own(all);
    Map.copyOf(running)
        .forEach((id, sweep) -> {
          if (!sweep.isAt(own.get(id))) {
            unload(id);
          }
        });
    own.replaceAll(this::lowerExposure);
    own.forEach(
        (id, record) -> all.compute(id.sweep(), (_, merged) -> id.isWhole() ? record : merged));
    List<Map.Entry<SweepParts.Id, SweepRecord>> ready =
        own.entrySet().stream()
            .filter(each ->
                isReady(
                    each.getKey(),
                    each.getValue(),
                    Objects.requireNonNull(all.get(each.getKey().sweep())),
                    state))
            .sorted(
                Comparator.comparingInt(
                        (Map.Entry<SweepParts.Id, SweepRecord> each) -> rank(each.getKey().sweep()))
                    .thenComparingInt(
                        each -> Math.max(Urgency.LAST_REPLICA, each.getValue().level())))
            .toList();
    confirming = ready.stream().anyMatch(each -> each.getValue().level() == Urgency.CONFIRMATION);
    return ready;
  }

  /// Computes the totals of all servers.
  private void publish(Map<SweepId, SweepRecord> all, FleetState state) {
    Map<String, SweepRecord.Blocked> sums = new HashMap<>();
    all.values()
        .forEach(record -> record.obstacles().forEach(each -> SweepRecord.Blocked.add(sums, each)));
    obstacles = SweepRecord.Blocked.list(sums);
    pending =
        (int)
            all.entrySet().stream()
                .filter(each -> isReady(each.getKey(), each.getValue(), state))
                .count();
    repairing =
        all.entrySet().stream()
            .anyMatch(each -> rank(each.getKey()) == 0 && each.getValue().result() == null);
    drains =
        all.entrySet().stream()
            .filter(each -> each.getKey().isDrain() && state.isDraining(each.getKey().target()))
            .map(each -> modes.drain(each.getKey().target(), each.getValue(), state))
            .toList();
  }

  /// Records the unpins of a parked drain, which would otherwise hide later changes of its pins.
  private SweepRecord lowerExposure(SweepParts.Id id, SweepRecord record) {
    SweepRecord.Pass result = record.result();
    if (!id.sweep().isDrain() || !record.parked() || result == null) {
      return record;
    }
    Exposure now = modes.exposure(id.sweep().target());
    if (!now.isWithin(result.exposure())
        || now.equals(result.exposure())
        || (!id.isWhole() && now.held() != result.held())) {
      return record;
    }
    SweepRecord lowered = record.withResult(result.with(now));
    if (!parts.save(id, record, lowered)) {
      return record;
    }
    Optional.ofNullable(running.get(id)).ifPresent(sweep -> sweep.adopt(lowered));
    return lowered;
  }

  /// Repairs and drains wait neither for routine visits nor for a scan of all pins.
  private static int rank(SweepId id) {
    if (id.isScan()) {
      return 2;
    }
    return id.isUrgent() ? 0 : 1;
  }

  /// The progress of other ranges outdates the result of a drain's part. It is therefore repeated
  /// only when all parts have had a result.
  private boolean isReady(
      SweepParts.Id id, SweepRecord part, SweepRecord merged, FleetState state) {
    SweepRecord.Pass result = part.result();
    if (id.isWhole() || !id.sweep().isDrain() || result == null || !part.parked()) {
      return isReady(id.sweep(), part, state);
    }
    if (merged.result() == null && result.blocked().isEmpty()) {
      return result.fleet() != state.fingerprint();
    }
    return isReady(id.sweep(), part, state)
        || result.held() != modes.exposure(id.sweep().target()).held();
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
  private Step sweep(List<Map.Entry<SweepParts.Id, SweepRecord>> ready, boolean skipScans) {
    ready.stream().skip(SELECTING_MAX).map(Map.Entry::getKey).forEach(this::unload);
    Map<Boolean, List<Map.Entry<SweepParts.Id, SweepRecord>>> byUrgency =
        ready.stream()
            .limit(SELECTING_MAX)
            .filter(each ->
                !skipScans || rank(each.getKey().sweep()) < 2 || each.getKey().sweep().isUrgent())
            .collect(Collectors.partitioningBy(each -> rank(each.getKey().sweep()) == 0));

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
            .anyMatch(each -> each.getKey().sweep().isUrgent() && each.getValue().result() == null)
        ? Step.BUSY
        : Step.SCANNED;
  }

  /// Continues the first sweep that does not have to wait, and returns whether there was one.
  private boolean selectPage(List<Map.Entry<SweepParts.Id, SweepRecord>> ready) {
    return ready.stream()
        .anyMatch(each ->
            PeriodicTask.attempt(
                "the sweep " + each.getKey().sweep().stored(),
                () -> selectPage(each.getKey(), each.getValue())));
  }

  private boolean selectPage(SweepParts.Id id, SweepRecord stored) {
    Sweep sweep = running.get(id);
    if (sweep == null) {
      // Another server may have started the sweep for a change that this one has not read yet.
      fleet.refresh();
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
