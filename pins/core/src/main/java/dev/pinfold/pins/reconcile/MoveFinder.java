package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Walk;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds the moves of a rebalance and of its dry run. It reads the pins of the fullest peers, at
/// most once per [Phase].
///
/// Not thread-safe.
final class MoveFinder {

  private static final int PAGE = 64;

  /// Limits the peers that one search tries while windows are full.
  private static final int WAITING_MAX = 8;

  /// The share of a page's bytes that its largest pins offer in the first phase.
  private static final double LARGE_SHARE = 0.75;

  private enum Phase {
    /// Moves large pins across the mean. Each move costs the same number of commits.
    LARGE,
    /// Moves any pin across the mean.
    DIRECT,
    /// Makes any move that helps, for a failure domain or a class that cannot reach the mean.
    ANY
  }

  /// The pins of one peer, and those of its current page that have yet to be offered.
  private record Cursor(Walk<Pin> walk, Deque<Pin> pins) {}

  private final PinStore store;
  private final InstantSource clock;

  private final Map<String, Cursor> cursors = new HashMap<>();
  private Phase phase = Phase.LARGE;
  private boolean exhausted;
  private long visited;

  MoveFinder(PinStore store, InstantSource clock) {
    this.clock = clock;
    this.store = store;
  }

  boolean isExhausted() {
    return exhausted;
  }

  long visited() {
    return visited;
  }

  /// The receiver of the moves.
  interface Sink {
    /// Returns whether a pin already has a move.
    boolean isMoving(Cid cid);

    /// Starts a move to one of the allowed targets, which are ordered from the emptiest.
    ///
    /// @return false if the pin must be offered again; true if it was moved or skipped
    boolean offer(Pin pin, String from, Stream<String> targets);
  }

  /// Offers the next pin of the fullest peer that can proceed, and returns false if there is none.
  boolean advance(Balance balance, FleetState state, Sink sink) {
    boolean direct = phase != Phase.ANY;
    int waiting = 0;
    for (String source : balance.sources(direct)) {
      Cursor cursor = cursors.computeIfAbsent(source, this::cursor);
      Pin pin = cursor.pins.peekFirst();
      if (pin == null) {
        if (!cursor.walk.hasEnded()) {
          read(source, cursor, state);
          return true;
        }
      } else if (sink.isMoving(pin.cid())
          || sink.offer(
              pin,
              source,
              balance.targets(source, pin.size(), direct).stream()
                  .filter(to -> Allocators.mayMove(state.candidates(), pin, source, to)))) {
        cursor.pins.removeFirst();
        return true;
      } else if (++waiting == WAITING_MAX) {
        break;
      }
    }
    if (waiting == 0) {
      exhausted = !direct;
      phase = phase == Phase.LARGE ? Phase.DIRECT : Phase.ANY;
      cursors.clear();
    }
    return waiting == 0 && !exhausted;
  }

  private Cursor cursor(String peer) {
    return new Cursor(
        new Walk<>(store, Listing.placed(store, KeyRange.ALL, peer), PAGE, clock),
        new ArrayDeque<>());
  }

  private void read(String source, Cursor cursor, FleetState state) {
    List<Pin> movable =
        cursor.walk.next().stream().filter(pin -> isMovable(pin, source, state)).toList();
    cursor.pins.addAll(phase == Phase.LARGE ? largest(movable) : movable);
    visited += PAGE;
  }

  private static List<Pin> largest(List<Pin> pins) {
    List<Pin> sorted =
        pins.stream().sorted(Comparator.comparingLong(Pin::size).reversed()).toList();
    long lacking = (long) (LARGE_SHARE * (double) pins.stream().mapToLong(Pin::size).sum());
    int count = 0;
    while (lacking > 0) {
      lacking -= sorted.get(count++).size();
    }
    return sorted.subList(0, count);
  }

  /// Only a complete pin can release a replica.
  private static boolean isMovable(Pin pin, String source, FleetState state) {
    return pin.size() > 0
        && pin.allocations().size() >= pin.replicationMax()
        && pin.allocations().contains(source)
        && state.sources(pin).containsAll(pin.allocations());
  }
}
