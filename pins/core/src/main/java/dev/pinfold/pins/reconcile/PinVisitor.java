package dev.pinfold.pins.reconcile;

import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.ReplicaCheck;
import dev.pinfold.pins.assessment.Standing;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.reconcile.PinQueue.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Acts on the [PinQueue]: it plans each pin within the transfer limits, writes the plans in one
/// batch, and decides for each of the pin's sweeps whether anything is left to do.
///
/// Not thread-safe.
final class PinVisitor {

  /// Keeps the commits short, because requests wait for them.
  static final int COPIES_PER_STEP = 64;

  /// Between reviews of the whole queue, a step tries this many waiting pins of each urgency.
  private static final int MISSES_MAX = 32;

  private record Planned(Entry entry, Planner.Plan plan) {}

  private final ReconcilerContext context;
  private final PinQueue queue;
  private final Interval reviews;

  /// The requests of one step to the peers on which a drain relies.
  private final Map<ReplicaCheck, List<Pin>> checks = new LinkedHashMap<>();

  private final Set<String> unsynced = new TreeSet<>();

  /// Whether a sweep has stopped waiting for a pin in this step.
  private boolean progressed;

  PinVisitor(ReconcilerContext context) {
    this.context = context;
    this.queue = context.pins();
    this.reviews = new Interval(context.clock(), Duration.ofMillis(900));
  }

  Reconciler.Step step(FleetState state) {
    progressed = false;
    read(state);
    boolean review = reviews.take();
    List<Planned> plans = new ArrayList<>();
    List<String> targets = new ArrayList<>();
    boolean full = false;
    for (List<Entry> level : queue.ready()) {
      int misses = 0;
      for (int i = 0; i < level.size() && !full; i++) {
        Entry entry = level.get(i);
        if (!entry.fresh && !review && misses++ >= MISSES_MAX) {
          continue;
        }
        if (plans.isEmpty()) {
          context.pacer().pause();
        }
        Planner.Plan plan = tryVisit(entry, state);
        if (plan != null) {
          misses = 0;
          plans.add(new Planned(entry, plan));
          targets.addAll(plan.copies());
          full =
              targets.size() >= COPIES_PER_STEP
                  || Set.copyOf(targets).size() >= context.pacer().targetsPerStep();
        }
      }
    }
    boolean written = write(plans, state);
    checks.forEach(context.fleet()::requestChecks);
    unsynced.forEach(peer -> context.arrivals().requestSync(peer, state.now()));
    checks.clear();
    unsynced.clear();
    if (written) {
      return targets.isEmpty() ? Reconciler.Step.BUSY : Reconciler.Step.COPIED;
    }
    return progressed ? Reconciler.Step.SCANNED : Reconciler.Step.IDLE;
  }

  private void read(FleetState state) {
    List<Entry> unread = queue.unread();
    List<@Nullable Pin> pins =
        PinBatches.abridged(context.store(), unread.stream().map(entry -> entry.cid).toList());
    for (int i = 0; i < unread.size(); i++) {
      Pin pin = pins.get(i);
      if (pin == null) {
        queue.remove(unread.get(i));
        progressed = true;
      } else {
        queue.makeReady(unread.get(i), pin, state);
      }
    }
  }

  private Planner.@Nullable Plan tryVisit(Entry entry, FleetState state) {
    try {
      entry.fresh = false;
      return visit(entry, Objects.requireNonNull(entry.pin), state);
    } catch (RuntimeException e) {
      PeriodicTask.report("the pin " + entry.cid, e);
      queue.backOff(entry, true);
      return null;
    }
  }

  /// Returns the change to write. Otherwise the pin needs none, or has to wait.
  private Planner.@Nullable Plan visit(Entry entry, Pin pin, FleetState state) {
    String removed = null;
    int level = Urgency.MOVE;
    boolean concerned = !pin.isReleased();
    for (Sweep sweep : entry.sweeps) {
      String peer = sweep.id.target();
      if (sweep.isDraining(state) && DrainRule.needsInterruption(pin, peer, state)) {
        return Planner.interruption(pin, peer, state.candidates());
      }
      removed = isRemoving(sweep, pin, state) ? peer : removed;
      level = Math.min(level, sweep.level());
      concerned |= Planner.concerns(sweep.id, pin);
    }
    if (!concerned) {
      conclude(entry, pin, null, state);
      return null;
    }
    Transfers transfers = context.transfers();
    Assessment assessment = state.assess(pin);
    int urgency = Urgency.of(assessment);
    boolean last = urgency == Urgency.LAST_REPLICA || assessment.peers(Standing.LIVE).size() == 1;
    boolean urgent = urgency <= level && urgency < Urgency.MOVE;
    boolean suspended = removed == null && !last && isSuspended(pin, state);
    Predicate<String> busy = _ -> suspended;
    if (!suspended && Planner.isLimited(pin)) {
      transfers.adopt(state);
      busy = transfers.busy(pin, urgent, state);
    }
    // As a busy peer, the target of a failed move is chosen only if no other is as good.
    boolean movable = urgency != Urgency.SEARCH && removed == null && Planner.canMove(pin);
    // A pin on all peers is not misplaced while it lacks one, so no visit would follow a backoff.
    Predicate<String> failed =
        peer ->
            movable
                && entry.failedTargets.contains(peer)
                && !isRepairTarget(assessment, peer)
                && !assessment.topology().isRequired(assessment.replicas().requirements(), peer);
    Predicate<String> backingOff = failed.and(_ -> queue.isBackingOff(pin.cid()));
    Planner.Plan plan =
        Planner.plan(pin, removed, busy.or(failed), state.candidates(), state.now());
    if (!plan.writes() && plan.awaited().stream().anyMatch(failed)) {
      plan = Planner.plan(pin, removed, busy.or(backingOff), state.candidates(), state.now());
    }
    if (plan.writes() && !Planner.isLimited(pin)) {
      plan.copies().forEach(target -> transfers.start(pin, target, state));
      return plan;
    }
    if (plan.writes()) {
      if (transfers.tryStart(pin, plan.copies(), state)) {
        return plan;
      }
      awaitWindow(entry, urgency);
    } else if (plan.awaited().stream().allMatch(backingOff)) {
      conclude(entry, pin, null, state);
    } else if (suspended) {
      conclude(entry, pin, Obstacle.of(Obstacle.Reason.SUSPENDED, pin, ""), state);
    } else if (plan.awaited().stream().allMatch(transfers.stalled(pin, urgent, state))) {
      String peer = Collections.min(plan.awaited());
      conclude(entry, pin, Obstacle.of(Obstacle.Reason.SLOW, pin, peer), state);
    } else {
      awaitWindow(entry, urgency);
    }
    return null;
  }

  /// Returns whether a peer is in a class that lacks a replica. A copy to another peer is a move.
  private static boolean isRepairTarget(Assessment assessment, String peer) {
    return assessment.classes().stream()
        .anyMatch(each -> !each.isComplete() && each.pool().contains(peer));
  }

  /// A peer that has rejoined keeps its placements, or nothing would ever unpin them.
  private static boolean isRemoving(Sweep sweep, Pin pin, FleetState state) {
    return sweep.id.reason() == SweepId.Reason.REMOVED
        && state.find(sweep.id.target()) == null
        && pin.placements().containsKey(sweep.id.target());
  }

  private static boolean isSuspended(Pin pin, FleetState state) {
    return pin.allocations().stream()
        .anyMatch(peer -> state.suspended().contains(peer) && state.isLost(peer));
  }

  private void awaitWindow(Entry entry, int urgency) {
    boolean selected = !entry.sweeps.isEmpty();
    entry.urgency = urgency;
    for (Sweep sweep : List.copyOf(entry.sweeps)) {
      if (urgency > sweep.level() && queue.isFull()) {
        sweep.postpone(urgency);
        queue.detach(entry, sweep);
      } else {
        sweep.note(entry, null);
      }
    }
    if (selected && entry.sweeps.isEmpty()) {
      queue.finish(entry);
    } else {
      queue.moveToBack(entry);
    }
  }

  /// Returns whether any pin has changed, by this write or by another one.
  private boolean write(List<Planned> plans, FleetState state) {
    // An empty batch still records the peers that the allocators lacked.
    List<Outcome> outcomes =
        context
            .writer()
            .apply(plans.stream().map(each -> Submission.of(each.plan().command())).toList());
    boolean changed = false;
    for (int i = 0; i < plans.size(); i++) {
      Entry entry = plans.get(i).entry();
      Planner.Plan plan = plans.get(i).plan();
      Outcome outcome = outcomes.get(i);
      if (outcome instanceof Outcome.Refused) {
        plan.copies().forEach(target -> context.transfers().cancel(entry.cid, target, state));
      }
      switch (outcome) {
        case Outcome.Done(Pin pin, _, _) when pin != null && !plan.deferred() ->
            conclude(entry, pin, null, state);
        case Outcome.Refused(Problem problem) when !StoreFailures.isConflict(problem) -> {
          fail(entry, problem, StoreFailures.isOpen(outcome) || plan.deferred());
          continue;
        }
        case Outcome.Unknown(Problem problem) -> {
          fail(entry, problem, true);
          continue;
        }
        default -> queue.reread(entry);
      }
      changed = true;
    }
    return changed;
  }

  /// @param open whether the change has yet to be made. A drain still has to judge the pin if not
  private void fail(Entry entry, Problem problem, boolean open) {
    if (open || entry.sweeps.stream().anyMatch(sweep -> sweep.id.isDrain())) {
      PeriodicTask.report("the pin " + entry.cid, new ProblemException(problem));
      queue.reread(entry);
    } else {
      queue.remove(entry);
      progressed = true;
    }
  }

  /// Records what a pin still lacks for each of its sweeps, and schedules its next visit.
  ///
  /// @param blocked why the allocator could not do all that it can, or null
  private void conclude(Entry entry, Pin pin, @Nullable Obstacle blocked, FleetState state) {
    boolean awaited = false;
    boolean slow = false;
    for (Sweep sweep : List.copyOf(entry.sweeps)) {
      Obstacle obstacle = blocked;
      boolean soon = blocked == null && isRemoving(sweep, pin, state);
      if (blocked == null && sweep.isDraining(state)) {
        DrainRule.Dependency dependency = judge(pin, sweep.id.target(), state);
        obstacle = dependency == null || dependency.awaited() ? null : dependency.obstacle();
        soon = dependency != null && dependency.awaited();
        // Most copies finish before that pass, and are never read again.
        if (soon && sweep.level() < Urgency.CONFIRMATION) {
          sweep.postpone(Urgency.CONFIRMATION);
          soon = false;
        }
      } else if (blocked == null && lacksTarget(sweep.id, pin, state)) {
        obstacle = Obstacle.of(Obstacle.Reason.NO_TARGET, pin, "");
      }
      if (soon || (obstacle != null && queue.canRest(entry))) {
        sweep.note(entry, obstacle);
      } else {
        if (obstacle != null) {
          sweep.skip(obstacle);
        }
        queue.detach(entry, sweep);
      }
      awaited |= soon;
      slow |= obstacle != null && obstacle.reason() == Obstacle.Reason.SLOW;
    }
    progressed |= !awaited;
    if (awaited) {
      queue.reread(entry);
    } else if (entry.sweeps.isEmpty()) {
      queue.finish(entry);
    } else {
      queue.backOff(entry, slow);
    }
  }

  private DrainRule.@Nullable Dependency judge(Pin pin, String draining, FleetState state) {
    DrainRule.Dependency dependency = DrainRule.judge(pin, draining, state);
    if (dependency != null) {
      unsynced.addAll(dependency.unsynced());
      dependency
          .checks()
          .forEach(check -> checks.computeIfAbsent(check, _ -> new ArrayList<>()).add(pin));
    }
    return dependency;
  }

  private static boolean lacksTarget(SweepId id, Pin pin, FleetState state) {
    return id.reason() == SweepId.Reason.LOST
        && state.isLost(id.target())
        && !pin.isReleased()
        && !state.assess(pin).hasAssignedMinimum(peer -> !state.isLost(peer));
  }
}
