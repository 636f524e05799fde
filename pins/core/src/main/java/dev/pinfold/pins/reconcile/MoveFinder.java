package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.allocation.Allocators;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the moves of a rebalance and of its dry run. It reads the pins of the fullest peers, at
/// most twice: for moves across the mean, and then for any move that helps. The second phase evens
/// out a failure domain or a class that cannot reach the mean.
///
/// Not thread-safe.
final class MoveFinder {

  private static final int PAGE = 64;

  /// Limits the peers that one search tries while windows are full.
  private static final int WAITING_MAX = 8;

  private static final class Cursor {
    private final Deque<Pin> pins = new ArrayDeque<>();
    private @Nullable Cid after;
    private boolean atEnd;
  }

  private final PinStore store;

  private final Map<String, Cursor> cursors = new HashMap<>();
  private boolean direct = true;
  private boolean exhausted;
  private long visited;

  MoveFinder(PinStore store) {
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
    int waiting = 0;
    for (String source : balance.sources(direct)) {
      Cursor cursor = cursors.computeIfAbsent(source, _ -> new Cursor());
      Pin pin = cursor.pins.peekFirst();
      if (pin == null) {
        if (!cursor.atEnd) {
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
      direct = false;
      cursors.clear();
    }
    return waiting == 0 && !exhausted;
  }

  private void read(String source, Cursor cursor, FleetState state) {
    PinStore.PinPage page = store.placed(source, PinDigests.allBuckets(), cursor.after, PAGE);
    page.pins().stream().filter(pin -> isMovable(pin, source, state)).forEach(cursor.pins::add);
    String next = page.next();
    cursor.after = next == null ? null : Cid.parse(next);
    cursor.atEnd = next == null;
    visited += PAGE;
  }

  /// Only a complete pin can release a replica.
  private static boolean isMovable(Pin pin, String source, FleetState state) {
    return pin.size() > 0
        && pin.allocations().size() >= pin.replicationMax()
        && pin.allocations().contains(source)
        && state.sources(pin).containsAll(pin.allocations());
  }
}
