package dev.pinfold.pins.reconcile;

import dev.pinfold.base.Interval;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Evens out the peers' allocated bytes relative to their capacity. It repeats its search until one
/// finds no move while none is in flight. The counters show what is left, so a successor needs only
/// the [Rebalance] record.
///
/// The public methods are thread-safe. The others run under the lock of the [Reconciler].
public final class Rebalancer {

  private static final String ID = "rebalance";

  /// New pins outdate the model of the peers.
  private static final Duration MODEL_AGE_MAX = Duration.ofSeconds(30);

  /// Limits the pause for pins that no repair helps, such as one with more replicas than its class
  /// has peers. Moves can even make room for them.
  private static final Duration REPAIR_WAIT = Duration.ofMinutes(10);

  private static final int PLANNED_MAX = 200_000;

  /// The result of a dry run.
  ///
  /// @param exact false if the numbers are extrapolated, and `after` is only partly balanced
  public record Plan(long pins, long bytes, boolean exact, Balance before, Balance after) {}

  private final ReconcilerContext context;
  private final Registry registry;
  private final Runnable wake;
  private final InstantSource timer;
  private final Interval ticks;
  private final Interval measurements;

  private volatile Rebalance job = Rebalance.TABLE.orDefault(null);
  private @Nullable RebalanceMoves moves;
  private @Nullable MoveFinder finder;

  /// The time since which pins have been under-replicated without an outage, or null.
  private @Nullable Instant lackingSince;

  /// The time, the fleet and the cost of the last search that found no move.
  private Instant settled = Instant.EPOCH;

  private int settledFleet;
  private long settledVisits;

  Rebalancer(ReconcilerContext context, Registry registry, Runnable wake) {
    this.context = context;
    this.registry = registry;
    this.wake = wake;
    this.timer = SteadyClock.timer(context.clock());
    this.ticks = new Interval(context.clock(), Duration.ofMillis(900));
    this.measurements = new Interval(context.clock(), MODEL_AGE_MAX);
  }

  /// Reads the state of the last rebalance.
  public Rebalance status() {
    return Rebalance.TABLE.getOrDefault(registry, ID);
  }

  /// Returns the state as of the last step, without reading the store.
  public Rebalance lastStatus() {
    return job;
  }

  /// Returns the current load of the eligible peers.
  public Balance balance() {
    return new Balance(context.fleet().loads());
  }

  /// Starts a rebalance, or changes the settings of the running one.
  ///
  /// @param bytesPerSecond the rate limit; 0 for none
  public Rebalance start(long bytesPerSecond, boolean continuous) {
    Rebalance fresh = Rebalance.startedAt(context.fleet().now(), balance().necessaryBytes());
    Rebalance started =
        update(
            old ->
                (old.isActive() ? old : fresh)
                    .commanded(Rebalance.State.RUNNING, bytesPerSecond, continuous));
    wake.run();
    return started;
  }

  /// Starts no further move. The moves in flight finish.
  public Rebalance stop() {
    return update(
        old ->
            old.isActive() || old.continuous()
                ? old.commanded(Rebalance.State.STOPPED, 0, false)
                : old);
  }

  private Rebalance update(UnaryOperator<Rebalance> change) {
    return Rebalance.TABLE.edit(registry, ID, change);
  }

  /// Computes the moves of a rebalance without starting any.
  public Plan plan() {
    Balance before = balance();
    Balance after = new Balance(before.loads());
    Map<Cid, Long> planned = new HashMap<>();
    MoveFinder.Sink sink =
        new MoveFinder.Sink() {
          @Override
          public boolean isMoving(Cid cid) {
            return planned.containsKey(cid);
          }

          @Override
          public boolean offer(Pin pin, String from, Stream<String> targets) {
            targets
                .findFirst()
                .ifPresent(
                    to -> {
                      planned.put(pin.cid(), pin.size());
                      after.add(from, -pin.size());
                      after.add(to, pin.size());
                    });
            return true;
          }
        };
    MoveFinder search = new MoveFinder(context.store(), context.clock());
    FleetState state = context.fleet().state();
    while (!search.isExhausted() && search.visited() < PLANNED_MAX) {
      search.advance(after, state, sink);
    }
    long bytes = planned.values().stream().mapToLong(Long::longValue).sum();
    long rest = search.isExhausted() || bytes == 0 ? 0 : after.necessaryBytes();
    long pins = planned.size() + (rest == 0 ? 0 : rest / (bytes / planned.size()));
    return new Plan(pins, bytes + rest, search.isExhausted(), before, after);
  }

  void discardMemory() {
    moves = null;
    finder = null;
  }

  /// Reads the operator's commands, and returns whether [#step] has work.
  boolean isDue(FleetState state) {
    Rebalance stored = status();
    if (!stored.run().equals(job.run())) {
      context.pins().forgetFailedMoves();
      ticks.expire();
      finder = null;
    }
    job = stored;
    if (stored.isActive()) {
      return true;
    }
    discardMemory();
    Duration rest = MODEL_AGE_MAX.plusMillis(10 * settledVisits);
    if (!stored.continuous()
        || (settledFleet == state.fingerprint() && timer.instant().isBefore(settled.plus(rest)))) {
      return false;
    }
    settle(state, settledVisits);
    return !balance().isBalanced();
  }

  private void settle(FleetState state, long visits) {
    settled = timer.instant();
    settledFleet = state.fingerprint();
    settledVisits = visits;
  }

  /// @param repairing whether a repair or a drain is running
  Reconciler.Step step(FleetState state, boolean repairing) {
    boolean tick = ticks.take() || moves == null;
    if (moves == null) {
      context.fleet().refresh();
      moves = new RebalanceMoves(context, state);
    }
    RebalanceMoves current = moves;
    if (tick) {
      tick(current, state, repairing);
    }
    MoveFinder search = finder;
    if (search == null || search.isExhausted() || repairing) {
      return Reconciler.Step.IDLE;
    }
    return current.step(search, state, job.bytesPerSecond());
  }

  /// Decides whether to pause, search again or finish, and stores the progress.
  private void tick(RebalanceMoves current, FleetState state, boolean repairing) {
    boolean quiet = current.pending() == 0;
    current.prune(state);
    String reason = repairing ? "a repair or a drain is running" : pauseReason(state);
    Rebalance.State next = Rebalance.State.RUNNING;
    MoveFinder search = finder;
    if (!reason.isEmpty()) {
      next = Rebalance.State.PAUSED;
      finder = null;
    } else if (search != null && search.isExhausted() && !quiet) {
      current.found = true;
      reason = current.delay();
    } else if (search != null && search.isExhausted() && !current.found) {
      next = Rebalance.State.DONE;
      reason = current.balance().isBalanced() ? "" : "no allowed move improves the balance";
      settle(state, search.visited());
    } else if (search == null || search.isExhausted()) {
      finder = new MoveFinder(context.store(), context.clock());
      current.found = false;
      measurements.expire();
    }
    if (measurements.take()) {
      current.remeasure();
    }

    long remaining =
        next == Rebalance.State.DONE
            ? 0
            : current.balance().necessaryBytes() + current.pendingBytes();
    Rebalance advanced =
        job.advanced(next, reason, current.finishedPins, current.finishedBytes, remaining);
    if (!advanced.equals(job)
        && update(old -> old.run().equals(advanced.run()) ? advanced : old).equals(advanced)) {
      job = advanced;
      current.finishedPins = 0;
      current.finishedBytes = 0;
    }
  }

  /// Returns whether a peer is down, and the repair of its replicas has yet to start.
  private boolean isAwaited(String peer, FleetState state) {
    return !state.isLive(peer)
        && !state.isDraining(peer)
        && (!state.isLost(peer) || state.suspended().contains(peer))
        && context.modes().held(peer) > 0;
  }

  /// Returns why no move may start, or an empty string.
  private String pauseReason(FleetState state) {
    HealthMonitor.Counts counts = context.health().counts();
    boolean lacking = counts.of(PinHealth.UNDER_REPLICATED) > 0;
    if (lacking || !counts.current()) {
      for (FleetState.Member peer : state.members()) {
        if (isAwaited(peer.id(), state)) {
          lackingSince = null;
          return "the peer "
              + peer.id()
              + " is down, and its pins may be under-replicated; restart, drain or remove it";
        }
      }
    }
    lackingSince = lacking ? Objects.requireNonNullElse(lackingSince, timer.instant()) : null;
    // The missing replicas may be waiting for the space that the rebalance frees.
    if (lackingSince != null
        && timer.instant().isBefore(lackingSince.plus(REPAIR_WAIT))
        && !state.isShortOfSpace()) {
      return "pins are under-replicated; waiting up to "
          + REPAIR_WAIT.toMinutes()
          + " minutes for their repair";
    }
    return context.fleet().holdsUnpins() ? "unpins are held after a restore" : "";
  }
}
