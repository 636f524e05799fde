package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// The pins that the reconciler has to visit, most urgent first. Each has one entry, however many
/// sweeps have selected it, and one backoff.
///
/// The queue is only in memory. A [Sweep] limits its entries, and repeats its pass for the pins
/// that did not fit or were lost in a failover.
///
/// Only [#moveFailed] is thread-safe.
final class PinQueue {

  /// The most ready entries, not counting those for which their sweeps wait.
  private static final int READY_MAX = 2_000;

  /// The most entries that are backing off, or only remember a failed move.
  private static final int RESTING_MAX = 10_000;

  private static final Duration BACKOFF_MIN = Duration.ofSeconds(4);

  /// An obstacle is checked at least every four minutes, and a slow transfer every 16 seconds.
  private static final int OBSTACLE_DOUBLINGS_MAX = 6;

  private static final int SLOW_DOUBLINGS_MAX = 2;

  /// A move can take a whole lease to fail, so it is first retried after eight minutes. The backoff
  /// doubles up to nine hours, so that such moves cannot fill a transfer window permanently.
  private static final int MOVE_DOUBLINGS_MIN = 7;

  private static final int MOVE_DOUBLINGS_MAX = 13;

  /// One pin.
  static final class Entry {

    final Cid cid;

    /// The sweeps that wait for the pin.
    final Set<Sweep> sweeps = new LinkedHashSet<>();

    /// The targets of failed moves. A pin with all of its replicas releases such a target at once,
    /// so no placement keeps the next visit from choosing it again.
    final Set<String> failedTargets = new HashSet<>();

    /// Null unless the entry is ready.
    @Nullable Pin pin;

    int urgency = Urgency.MOVE;

    /// Whether the pin has not been visited since it was read.
    boolean fresh;

    private int order;
    private int doublings = -1;

    /// The end of the backoff; null if none is running.
    private @Nullable Instant due;

    private Entry(Cid cid) {
      this.cid = cid;
    }
  }

  private record FailedMove(Cid cid, String target) {}

  private final InstantSource timer;
  private final Map<Cid, Entry> entries = new HashMap<>();

  /// Each entry is in one of these three.
  private final NavigableMap<Integer, Set<Entry>> ready = new TreeMap<>();

  private final Set<Entry> unread = new LinkedHashSet<>();
  private final Set<Entry> resting = new LinkedHashSet<>();
  private final Queue<FailedMove> failedMoves = new ConcurrentLinkedQueue<>();
  private Instant nextDue = Instant.MAX;
  private int fleet;

  /// @param timer see [dev.pinfold.base.SteadyClock#timer]
  PinQueue(InstantSource timer) {
    this.timer = timer;
  }

  /// Adds a pin that a sweep has selected, or replaces the queued state of that pin.
  void add(Pin pin, Sweep sweep, FleetState state) {
    Entry entry = entries.computeIfAbsent(pin.cid(), Entry::new);
    entry.sweeps.add(sweep);
    sweep.note(entry, null);
    makeReady(entry, pin, state);
  }

  void makeReady(Entry entry, Pin pin, FleetState state) {
    unlink(entry);
    entry.pin = pin;
    entry.fresh = true;
    entry.urgency = Urgency.of(state.assess(pin));
    // Repairs and drains precede the routine moves of the same urgency.
    entry.order = 2 * entry.urgency + (entry.sweeps.stream().anyMatch(Sweep::isUrgent) ? 0 : 1);
    ready.computeIfAbsent(entry.order, _ -> new LinkedHashSet<>()).add(entry);
  }

  private void unlink(Entry entry) {
    if (entry.pin != null) {
      ready.computeIfPresent(
          entry.order, (_, level) -> level.remove(entry) && level.isEmpty() ? null : level);
    }
    unread.remove(entry);
    resting.remove(entry);
    entry.pin = null;
    entry.fresh = false;
  }

  /// Ends the backoffs that are over. A change of the fleet may remove any obstacle, so all pins
  /// with one are visited then.
  void refresh(FleetState state) {
    for (FailedMove move; (move = failedMoves.poll()) != null; ) {
      Entry entry = entries.computeIfAbsent(move.cid(), Entry::new);
      // A repair ignores the backoff, so its failure does not show that the backoff was too short.
      int failures = entry.doublings - MOVE_DOUBLINGS_MIN + (isBackingOff(move.cid()) ? 1 : 2);
      recordFailedMoves(entry, Set.of(move.target()), failures, Duration.ZERO);
    }
    Instant now = timer.instant();
    int fingerprint = resting.isEmpty() ? fleet : state.fingerprint();
    if (fingerprint == fleet && now.isBefore(nextDue)) {
      return;
    }
    nextDue = Instant.MAX;
    for (Entry entry : List.copyOf(resting)) {
      Instant due = entry.due;
      if ((due != null && !now.isBefore(due))
          || (fingerprint != fleet && !entry.sweeps.isEmpty())) {
        reread(entry);
      } else if (due != null && due.isBefore(nextDue)) {
        nextDue = due;
      }
    }
    fleet = fingerprint;
  }

  /// Returns whether any pin can be visited now.
  boolean hasWork() {
    return !ready.isEmpty() || !unread.isEmpty();
  }

  int size() {
    return entries.size();
  }

  /// Returns the entries whose pins have to be read before their visit.
  List<Entry> unread() {
    return List.copyOf(unread);
  }

  /// Returns the ready entries in groups of equal urgency, most urgent first.
  List<List<Entry>> ready() {
    return ready.values().stream().map(List::copyOf).toList();
  }

  /// Returns whether only the pins for which their sweeps wait may stay ready.
  boolean isFull() {
    return entries.size() - resting.size() > READY_MAX;
  }

  /// Returns whether another pin with an obstacle can stay in the queue.
  boolean canRest(Entry entry) {
    return resting.size() < RESTING_MAX || entry.due != null || evictDormant();
  }

  private boolean evictDormant() {
    Entry oldest = resting.iterator().next();
    if (!oldest.sweeps.isEmpty()) {
      return false;
    }
    remove(oldest);
    return true;
  }

  /// Lets the other entries of the same urgency have their turn first.
  void moveToBack(Entry entry) {
    Set<Entry> level = Objects.requireNonNull(ready.get(entry.order));
    level.remove(entry);
    level.add(entry);
  }

  /// Visits a pin again in the next step.
  void reread(Entry entry) {
    unlink(entry);
    unread.add(entry);
  }

  /// Visits a pin again after its backoff, which doubles unless it is still running.
  void backOff(Entry entry, boolean slow) {
    Instant now = timer.instant();
    if (entry.due == null || !now.isBefore(entry.due)) {
      entry.doublings += entry.doublings < OBSTACLE_DOUBLINGS_MAX ? 1 : 0;
      int doublings = Math.min(entry.doublings, slow ? SLOW_DOUBLINGS_MAX : OBSTACLE_DOUBLINGS_MAX);
      entry.due = now.plus(BACKOFF_MIN.multipliedBy(1L << doublings));
    }
    rest(entry);
  }

  private void rest(Entry entry) {
    unlink(entry);
    resting.add(entry);
    if (entry.due != null && entry.due.isBefore(nextDue)) {
      nextDue = entry.due;
    }
  }

  /// Ends a sweep's wait for a pin.
  void detach(Entry entry, Sweep sweep) {
    entry.sweeps.remove(sweep);
    sweep.forget(entry);
  }

  /// Ends the visits of a pin for which no sweep waits. It is visited again after a failed move.
  void finish(Entry entry) {
    if (entry.failedTargets.isEmpty() || !canRest(entry)) {
      remove(entry);
    } else {
      entry.due = isBackingOff(entry.cid) ? entry.due : null;
      rest(entry);
    }
  }

  void remove(Entry entry) {
    List.copyOf(entry.sweeps).forEach(sweep -> detach(entry, sweep));
    unlink(entry);
    entries.remove(entry.cid);
  }

  /// Removes the entries of a sweep that was restarted, or is continued by another server.
  void drop(Sweep sweep) {
    for (Entry entry : sweep.entries()) {
      detach(entry, sweep);
      if (entry.sweeps.isEmpty()) {
        finish(entry);
      }
    }
  }

  /// Cancels the visits after failed moves, because this server holds no range.
  void cancelVisits() {
    unread().forEach(this::finish);
    ready().forEach(level -> level.forEach(this::finish));
  }

  /// Records a failed fetch after which its pin has released the target.
  void moveFailed(Cid cid, String target) {
    failedMoves.add(new FailedMove(cid, target));
  }

  /// Adds the failed moves that another server has received, or this one before a restart.
  ///
  /// @param history the pin's events, newest first
  void addFailedMoves(Cid cid, List<PinEvent> history, Instant now) {
    List<PinEvent> failures =
        history.stream()
            .filter(event -> event.kind() == PinEvent.Kind.FAILED)
            .filter(event -> history.stream().anyMatch(other -> isReleaseAfter(event, other)))
            .toList();
    if (!failures.isEmpty() && !isBackingOff(cid)) {
      recordFailedMoves(
          entries.computeIfAbsent(cid, Entry::new),
          failures.stream().map(PinEvent::peer).toList(),
          failures.size(),
          Duration.between(failures.getFirst().at(), now).abs());
    }
  }

  private static boolean isReleaseAfter(PinEvent failure, PinEvent event) {
    return event.kind() == PinEvent.Kind.UNASSIGNED
        && event.peer().equals(failure.peer())
        && event.at().equals(failure.at());
  }

  /// @param age the time since the last of the failures
  private void recordFailedMoves(
      Entry entry, Collection<String> targets, int failures, Duration age) {
    entry.failedTargets.addAll(targets);
    entry.doublings =
        Math.clamp(MOVE_DOUBLINGS_MIN + failures - 1L, MOVE_DOUBLINGS_MIN, MOVE_DOUBLINGS_MAX);
    if (entry.sweeps.isEmpty()) {
      unlink(entry);
      entry.due = null;
      if (!canRest(entry)) {
        remove(entry);
        return;
      }
    }
    entry.due = timer.instant().minus(age).plus(BACKOFF_MIN.multipliedBy(1L << entry.doublings));
    if (entry.sweeps.isEmpty()) {
      rest(entry);
    }
  }

  /// Returns whether a pin must not be moved to a failed target yet.
  boolean isBackingOff(Cid cid) {
    Entry entry = entries.get(cid);
    return entry != null
        && !entry.failedTargets.isEmpty()
        && entry.due != null
        && timer.instant().isBefore(entry.due);
  }

  /// Allows all failed moves again, after a command of the operator.
  void forgetFailedMoves() {
    List.copyOf(resting).stream().filter(entry -> entry.sweeps.isEmpty()).forEach(this::remove);
  }
}
