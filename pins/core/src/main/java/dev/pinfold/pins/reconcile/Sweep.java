package dev.pinfold.pins.reconcile;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.ReplicaCheck;
import dev.pinfold.pins.assessment.Standing;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.Throttle;
import dev.pinfold.pins.requests.StoreFailures;
import dev.pinfold.pins.work.Arrivals;
import dev.pinfold.pins.work.PinWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running sweep. It makes one pass over its pins for each [Urgency] that has work. A pass waits
/// at its page until the pins of its level have started. Less urgent pins start only if a window is
/// half empty, so the first repairs never wait for a whole pass.
///
/// The cursor is stored after each page. Repeating a page has no further effect. Not thread-safe.
final class Sweep {

  /// Keeps the commits short, because requests wait behind them.
  static final int COPIES_PER_STEP = 64;

  /// Between reviews of the whole page, a step ends after this many pins that have to wait.
  private static final int MISSES_MAX = 32;

  private static final Duration REVIEW = Duration.ofMillis(900);

  /// The objects that all sweeps share.
  record Context(
      PinStore store,
      HealthMonitor health,
      PinWriter writer,
      Arrivals arrivals,
      Fleet fleet,
      SweepQueue queue,
      Transfers transfers,
      ModeChanges modes,
      Pacer pacer,
      Throttle throttle,
      FailedMoves failedMoves) {}

  private final SweepId id;
  private final SweepRecord record;
  private final Context context;

  /// The pins of the page that wait for a window.
  private final Deque<Pin> waiting = new ArrayDeque<>();

  /// The pins of the page that must be read again.
  private final List<Cid> outdated = new ArrayList<>();

  /// The requests of one step to the peers on which a drain relies.
  private final Map<ReplicaCheck, List<Pin>> checks = new LinkedHashMap<>();

  private final Set<String> unsynced = new TreeSet<>();
  private boolean loaded;
  private @Nullable String next;
  private Instant reviewed = Instant.EPOCH;

  Sweep(SweepId id, SweepRecord record, Context context) {
    this.id = id;
    this.record = record;
    this.context = context;
  }

  SweepRecord record() {
    return record;
  }

  /// Returns whether the sweep keeps a page in memory.
  boolean isLoaded() {
    return loaded;
  }

  Reconciler.Step step(FleetState state) {
    if (record.level == 0 || record.parked) {
      startPass(
          isDraining(state) && state.isLive(id.target()) ? Urgency.MOVE : Urgency.LAST_REPLICA,
          state);
    }
    boolean review = !loaded || Reconciler.hasElapsed(REVIEW, reviewed, state.now());
    if (!loaded && !load(state)) {
      return Reconciler.Step.IDLE;
    }
    if (review) {
      reviewed = state.now();
    }
    PinBatches.existing(context.store(), outdated).forEach(waiting::addFirst);
    outdated.clear();

    List<Planner.Plan> plans = new ArrayList<>();
    int copies = 0;
    int misses = 0;
    Set<String> targets = new HashSet<>();
    for (int left = waiting.size();
        left > 0
            && copies < COPIES_PER_STEP
            && targets.size() < context.pacer().targetsPerStep()
            && (review || misses < MISSES_MAX);
        left--) {
      if (plans.isEmpty()) {
        context.throttle().pause();
      }
      int before = waiting.size();
      Planner.Plan plan = visit(waiting.removeFirst(), state);
      if (plan != null) {
        plans.add(plan);
        copies += plan.copies().size();
        targets.addAll(plan.copies());
      } else if (waiting.size() == before) {
        misses++;
      }
    }
    boolean written = write(plans, state);
    checks.forEach(context.fleet()::requestChecks);
    unsynced.forEach(peer -> context.arrivals().requestSync(peer, state.now()));
    checks.clear();
    unsynced.clear();

    if (waiting.isEmpty() && outdated.isEmpty()) {
      finishPage(state);
    } else if (!written) {
      return Reconciler.Step.IDLE;
    }
    if (copies > 0) {
      return Reconciler.Step.COPIED;
    }
    return written ? Reconciler.Step.BUSY : Reconciler.Step.SCANNED;
  }

  /// After a drain is cancelled, its sweep visits the peer's pins once more and ends.
  private boolean isDraining(FleetState state) {
    return id.isDrain() && state.isDraining(id.target());
  }

  private void startPass(int level, FleetState state) {
    record.level = level;
    record.postponed = 0;
    record.parked = false;
    record.pass = new SweepRecord.Pass();
    record.pass.fleet = state.fingerprint();
    // The pins before a cursor that an earlier release stored have not been checked for a drain.
    record.pass.keepers =
        isDraining(state) && record.cursor.isEmpty()
            ? context.modes().keepers(id.target(), state)
            : 0;
  }

  /// Reads the next page, and returns false if it must be retried later.
  private boolean load(FleetState state) {
    PinStore.PinPage page = id.read(context.store(), context.health(), context.throttle(), record);
    // The sweep may be of another server, for a peer that has joined there.
    context.fleet().gracePeriod().refresh();
    List<Submission> corrections =
        page.pins().stream()
            .flatMap(pin -> Stream.ofNullable(Planner.correction(id, pin, context.store(), state)))
            .map(Submission::of)
            .toList();
    List<Pin> pins = page.pins();
    if (!corrections.isEmpty()) {
      if (context.writer().apply(corrections).stream().anyMatch(Sweep::isOpen)) {
        return false;
      }
      pins = PinBatches.existing(context.store(), pins.stream().map(Pin::cid).toList());
    }
    if (id.equals(SweepId.MISPLACED)) {
      for (Pin pin : pins) {
        context
            .failedMoves()
            .addFromHistory(pin.cid(), context.store().events(pin.cid(), PinImage.EVENTS_MAX));
      }
    }
    pins.stream()
        .filter(pin -> Planner.concerns(id, pin))
        .collect(
            Collectors.groupingBy(
                pin -> Urgency.of(state.assess(pin)), TreeMap::new, Collectors.toList()))
        .values()
        .forEach(waiting::addAll);
    record.pass.visited += page.pins().size();
    next = page.next();
    loaded = true;
    return true;
  }

  /// Returns the change to write. Otherwise the pin needs none, or is recorded for later.
  private Planner.@Nullable Plan visit(Pin pin, FleetState state) {
    if (isDraining(state) && DrainRule.needsInterruption(pin, id.target(), state)) {
      return Planner.interruption(pin, id.target(), state.candidates());
    }
    Transfers transfers = context.transfers();
    // A peer that has rejoined keeps its placements, or nothing would ever unpin them.
    String removed =
        id.reason() == SweepId.Reason.REMOVED && state.find(id.target()) == null
            ? id.target()
            : null;
    Assessment assessment = state.assess(pin);
    int urgency = Urgency.of(assessment);
    boolean last = urgency == Urgency.LAST_REPLICA || assessment.peers(Standing.LIVE).size() == 1;
    boolean urgent = urgency <= record.level && urgency < Urgency.MOVE;
    boolean suspended = removed == null && !last && isSuspended(pin, state);
    Predicate<String> busy = _ -> suspended;
    if (!suspended && Planner.isLimited(pin)) {
      transfers.adopt(state);
      busy = transfers.busy(pin, urgent, state);
    }

    // As a busy peer, the target of a failed move is chosen only if no other is as good.
    boolean move = urgency == Urgency.MOVE && removed == null && Planner.canMove(pin);
    // A pin on all peers is not misplaced while it lacks one, so no visit would follow a backoff.
    Predicate<String> failed =
        peer ->
            move
                && context.failedMoves().contains(pin.cid(), peer)
                && !assessment.topology().isRequired(assessment.replicas().requirements(), peer);
    Predicate<String> backingOff =
        failed.and(peer -> context.failedMoves().isBackingOff(pin.cid(), peer, state.now()));
    Planner.Plan plan =
        Planner.plan(pin, removed, busy.or(failed), state.candidates(), state.now());
    if (!plan.writes() && plan.awaited().stream().anyMatch(failed)) {
      plan = Planner.plan(pin, removed, busy.or(backingOff), state.candidates(), state.now());
    }
    if (plan.writes()) {
      plan.copies().forEach(target -> transfers.start(pin, target, state));
      return plan;
    }
    if (plan.awaited().stream().allMatch(backingOff)) {
      conclude(pin, state);
    } else if (suspended) {
      note(Obstacle.of(Obstacle.Reason.SUSPENDED, pin, ""));
    } else if (urgency > record.level) {
      postpone(urgency);
    } else if (plan.awaited().stream().allMatch(transfers.stalled(pin, urgent, state))) {
      note(Obstacle.of(Obstacle.Reason.SLOW, pin, Collections.min(plan.awaited())));
    } else {
      waiting.addLast(pin);
    }
    return null;
  }

  private static boolean isSuspended(Pin pin, FleetState state) {
    return pin.allocations().stream()
        .anyMatch(peer -> state.suspended().contains(peer) && state.isLost(peer));
  }

  /// Returns whether any pin has changed, by this write or by another one.
  private boolean write(List<Planner.Plan> plans, FleetState state) {
    // An empty batch still records the peers that the allocators lacked.
    List<Outcome> outcomes =
        context.writer().apply(plans.stream().map(plan -> Submission.of(plan.command())).toList());
    for (int i = 0; i < plans.size(); i++) {
      Planner.Plan plan = plans.get(i);
      Cid cid = plan.command().cid();
      Outcome outcome = outcomes.get(i);
      if (outcome instanceof Outcome.Refused) {
        plan.copies().forEach(target -> context.transfers().cancel(cid, target, state));
      }
      if (outcome instanceof Outcome.Done(Pin pin, _, _) && pin != null && !plan.deferred()) {
        conclude(pin, state);
      } else if (isOpen(outcome) || plan.deferred() || id.isDrain()) {
        outdated.add(cid);
      }
    }
    return outcomes.stream().anyMatch(each -> each instanceof Outcome.Done || isConflict(each));
  }

  private static boolean isConflict(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Problem problem)
        && problem.code().equals(ErrorCodes.VERSION_CONFLICT);
  }

  /// Returns whether a change has yet to be made: it met contention or a failure of the store, or
  /// its outcome is unknown.
  private static boolean isOpen(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done _, Outcome.Stale _ -> false;
      case Outcome.Refused(Problem problem) ->
          StoreFailures.isRetryable(problem) || isConflict(outcome);
      case Outcome.Unknown _ -> true;
    };
  }

  /// Records what a pin still lacks after the allocator has done all that it can.
  private void conclude(Pin pin, FleetState state) {
    if (isDraining(state)) {
      DrainRule.Dependency dependency = DrainRule.judge(pin, id.target(), state);
      if (dependency == null) {
        return;
      }
      unsynced.addAll(dependency.unsynced());
      dependency
          .checks()
          .forEach(check -> checks.computeIfAbsent(check, _ -> new ArrayList<>()).add(pin));
      if (!dependency.awaited()) {
        note(dependency.obstacle());
      } else if (record.level < Urgency.CONFIRMATION) {
        postpone(Urgency.CONFIRMATION);
      } else {
        outdated.add(pin.cid());
      }
    } else if (id.reason() == SweepId.Reason.LOST
        && state.isLost(id.target())
        && !state.assess(pin).hasAssignedMinimum(peer -> !state.isLost(peer))) {
      note(Obstacle.of(Obstacle.Reason.NO_TARGET, pin, ""));
    }
  }

  private void note(Obstacle obstacle) {
    obstacle.addTo(record.pass.obstacles);
  }

  private void postpone(int urgency) {
    record.postponed = record.postponed == 0 ? urgency : Math.min(record.postponed, urgency);
  }

  private void finishPage(FleetState state) {
    loaded = false;
    record.cursor = Objects.requireNonNullElse(next, "");
    if (next == null && record.postponed > 0) {
      startPass(record.postponed, state);
    } else if (next == null) {
      if (record.pass.obstacles.isEmpty() && !isDraining(state)) {
        context.queue().finish(id, record);
        return;
      }
      record.pass.ended = state.now();
      record.pass.exposure = id.isDrain() ? context.modes().exposure(id.target()) : Exposure.NONE;
      record.result = record.pass;
      record.parked = true;
    }
    context.queue().save(id, record);
  }
}
