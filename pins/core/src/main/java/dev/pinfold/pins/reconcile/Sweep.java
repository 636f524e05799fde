package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.reconcile.PinQueue.Entry;
import dev.pinfold.pins.reconcile.SweepRecord.Blocked;
import dev.pinfold.pins.reconcile.SweepRecord.Pass;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running [part][SweepParts] of a sweep. It selects pins for the [PinQueue], and ends when none
/// of them is left there.
///
/// If the queue is full, the sweep waits only for the pins up to its *level* of [Urgency]. It skips
/// the others, so that the most urgent pins are found first, and makes another pass for them.
///
/// Not thread-safe.
final class Sweep {

  final SweepId id;
  private final SweepParts.Id part;

  private final ReconcilerContext context;
  private final Walk<Pin> walk;

  /// The sweep's pins in the queue, each with its obstacle or null.
  private final Map<Entry, @Nullable Obstacle> open = new LinkedHashMap<>();

  /// The obstacles of the pins that did not fit into the queue.
  private final Map<String, Blocked> skipped = new HashMap<>();

  private SweepRecord stored;
  private int level;
  private int postponed;
  private int fleet;
  private int keepers;
  private long visited;

  /// Whether the sweep was parked during this pass.
  private boolean parked;

  /// The size of `open` at the last save.
  private int blockedEntries;

  private boolean changed;

  /// Continues a sweep at its stored position.
  Sweep(SweepParts.Id part, SweepRecord stored, ReconcilerContext context) {
    this.id = part.sweep();
    this.part = part;
    this.stored = stored;
    this.context = context;
    this.walk =
        new Walk<>(
                context.store(),
                id.listing(context, part.range(), stored.cids()),
                Walk.PAGE,
                context.clock())
            .pacedBy(context.pacer());
    Pass pass = stored.pass();
    if (pass == null || stored.parked() || walk.resume(stored.position()).position().isEmpty()) {
      startPass(0, context.fleet().state());
    } else {
      level = stored.level();
      postponed = stored.postponed();
      fleet = pass.fleet();
      keepers = pass.keepers();
      visited = pass.visited();
      skipped.putAll(pass.blocked());
    }
  }

  /// @param next the level, or 0 for that of a first pass
  private void startPass(int next, FleetState state) {
    boolean moving = isDraining(state) && state.isLive(id.target());
    level = next > 0 ? next : moving ? Urgency.MOVE : Urgency.LAST_REPLICA;
    postponed = 0;
    fleet = state.fingerprint();
    keepers = isDraining(state) ? context.modes().keepers(id.target(), state) : 0;
    visited = 0;
    parked = false;
    changed = true;
    skipped.clear();
    walk.restart();
  }

  /// Returns whether a record is the one that this sweep has last read or written.
  boolean isAt(@Nullable SweepRecord record) {
    return stored.equals(record);
  }

  /// Records a lower exposure in the result of a parked drain.
  void adopt(SweepRecord lowered) {
    stored = lowered;
  }

  int level() {
    return level;
  }

  boolean isUrgent() {
    return id.isUrgent();
  }

  /// After a drain is cancelled, its sweep visits the peer's pins once more and ends.
  boolean isDraining(FleetState state) {
    return id.isDrain() && state.isDraining(id.target());
  }

  List<Entry> entries() {
    return List.copyOf(open.keySet());
  }

  /// Records a pin that stays in the queue.
  void note(Entry entry, @Nullable Obstacle obstacle) {
    open.put(entry, obstacle);
    changed = true;
  }

  void forget(Entry entry) {
    open.remove(entry);
    changed = true;
  }

  /// Leaves a pin to a pass after the next change of the fleet, or after a while.
  void skip(Obstacle obstacle) {
    Blocked.add(skipped, obstacle);
  }

  /// Leaves a pin to the next pass.
  void postpone(int urgency) {
    postponed = postponed == 0 ? urgency : Math.min(postponed, urgency);
  }

  private Stream<Entry> unblocked() {
    return open.entrySet().stream().filter(each -> each.getValue() == null).map(Map.Entry::getKey);
  }

  /// Adds the next page to the queue, and returns false if the sweep has to wait.
  boolean select(FleetState state) {
    if (stored.parked() && parked) {
      // The queue retries its own entries.
      if (id.isDrain() || !skipped.isEmpty()) {
        startPass(0, state);
      }
      changed = true;
    }
    if (walk.isDone()
        || unblocked().anyMatch(entry -> entry.fresh)
        || unblocked().filter(entry -> entry.urgency <= level).count() >= Walk.PAGE) {
      return false;
    }
    boolean ended = walk.hasEnded();
    changed = true;
    return walk.step(pins -> enqueue(pins, state)) || walk.hasEnded() != ended;
  }

  private void enqueue(List<Pin> page, FleetState state) {
    PinStore store = context.store();
    // The sweep may be of another server, for a peer that has joined there.
    context.fleet().gracePeriod().refresh();
    List<Submission> corrections =
        page.stream()
            .flatMap(pin -> Stream.ofNullable(Planner.correction(id, pin, store, state)))
            .map(Submission::of)
            .toList();
    List<Pin> pins = page;
    if (!corrections.isEmpty()) {
      StoreFailures.requireSettled(context.writer().apply(corrections));
      pins = PinBatches.existing(store, page.stream().map(Pin::cid).toList());
    }
    for (Pin pin : pins) {
      if (id.equals(SweepId.MISPLACED)) {
        List<PinEvent> history = store.events(pin.cid(), PinImage.EVENTS_MAX);
        context.pins().addFailedMoves(pin.cid(), history, state.now());
      }
      if (Planner.concerns(id, pin)) {
        context.pins().add(pin, this, state);
      }
    }
    visited += page.size();
  }

  /// Starts the next pass, parks the sweep or ends it, and stores its progress.
  ///
  /// @return whether it has ended or started another pass
  boolean settle(FleetState state) {
    if (!changed) {
      return false;
    }
    int waiting = unblocked().mapToInt(entry -> entry.urgency).min().orElse(0);
    Map<String, Blocked> blocked = new HashMap<>(skipped);
    open.values().stream().filter(Objects::nonNull).forEach(each -> Blocked.add(blocked, each));
    boolean complete = walk.isDone() && waiting == 0;
    boolean again = walk.isDone() && postponed > 0;
    if (parked && (id.isDrain() || !skipped.isEmpty())) {
      // Such a result comes only from a whole pass, which starts early if the queue has progressed.
      again = waiting > 0 || postponed > 0 || open.size() < blockedEntries;
      if (!again) {
        changed = false;
        return false;
      }
    }
    if (again) {
      startPass(postponed, state);
    } else if (complete && blocked.isEmpty() && !isDraining(state)) {
      changed = !context.parts().save(part, stored, null);
      return true;
    } else if (walk.isDone()) {
      level = Math.max(level, waiting);
    }
    changed = !save(complete && !again ? result(blocked, state) : null);
    return again;
  }

  private Pass result(Map<String, Blocked> blocked, FleetState state) {
    int judged = id.isDrain() || !skipped.isEmpty() ? fleet : state.fingerprint();
    return new Pass(
            judged, keepers, 0, 0, visited, state.now().truncatedTo(ChronoUnit.MILLIS), blocked)
        .with(id.isDrain() ? context.modes().exposure(id.target()) : Exposure.NONE);
  }

  /// Stores the progress, and returns false if that has to be repeated.
  ///
  /// @param result null unless the sweep is parked now
  private boolean save(@Nullable Pass result) {
    // A successor has none of the entries, and needs another pass to find them.
    int lost = open.isEmpty() ? postponed : postponed == 0 ? level : Math.min(level, postponed);
    SweepRecord next =
        new SweepRecord(
            stored.run(),
            stored.cids(),
            walk.position(),
            level,
            lost,
            result != null,
            new Pass(fleet, keepers, 0, 0, visited, Instant.EPOCH, Map.copyOf(skipped)),
            result == null ? stored.result() : result);
    if (!next.equals(stored) && !context.parts().save(part, stored, next)) {
      return false;
    }
    stored = next;
    parked |= result != null;
    blockedEntries = open.size();
    return true;
  }
}
