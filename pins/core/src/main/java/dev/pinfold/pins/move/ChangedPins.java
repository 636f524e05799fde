package dev.pinfold.pins.move;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinStore.Feed;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Reads the CIDs of changed pins from a store's change feed, in order. Only one thread may read
/// the feed at a time; any thread may read the position.
public final class ChangedPins {

  /// Changes read at a time.
  private static final int CHANGES_MAX = 1_000;

  private static final Duration LOOK_AGAIN = Duration.ofMillis(5);

  /// How long the feed may stall before its end, waiting for another node's change in flight.
  private static final Duration STANDSTILL = Duration.ofSeconds(60);

  private final MovablePinStore store;
  private volatile long number;

  /// @param number of the last change that is known
  public ChangedPins(MovablePinStore store, long number) {
    this.store = store;
    this.number = number;
  }

  /// Returns the number of the last delivered change.
  long number() {
    return number;
  }

  /// True if there is nothing to tell now.
  boolean isAtEnd() {
    return number >= store.lastChange();
  }

  /// Delivers the next changes.
  ///
  /// @param each receives at most 1,000 CIDs per call
  /// @return the number of changed pins
  /// @throws ProblemException `changes_gone` if the feed no longer retains the next change
  int step(Consumer<List<Cid>> each) {
    Feed feed = store.changes(number, CHANGES_MAX);
    Set<Cid> changed = new LinkedHashSet<>();
    feed.changes().forEach(change -> changed.add(change.cid()));
    List<Cid> cids = List.copyOf(changed);
    // Changes of one commit come together, however many they are.
    for (int at = 0; at < cids.size(); at += CHANGES_MAX) {
      each.accept(cids.subList(at, Math.min(cids.size(), at + CHANGES_MAX)));
    }
    number = feed.last();
    return cids.size();
  }

  /// Delivers at least all changes that were committed before this call.
  ///
  /// @throws ProblemException `changes_gone`, `feed_stands_still`
  public void catchUp(Consumer<List<Cid>> each) {
    store.awaitSettled();
    long end = store.lastChange();
    long progress = System.nanoTime();
    while (number < end) {
      long before = number;
      step(each);
      if (number > before) {
        progress = System.nanoTime();
      } else if (System.nanoTime() - progress > STANDSTILL.toNanos()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.UNAVAILABLE,
                    ErrorCodes.FEED_STANDS_STILL,
                    "timed out waiting for a change in flight in the source store; try again")
                .with("number", number)
                .with("end", end));
      } else {
        LockSupport.parkNanos(LOOK_AGAIN.toNanos());
      }
    }
  }
}
