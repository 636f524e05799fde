package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;

/// Remembers the targets of failed moves. A pin with all of its replicas releases such a target at
/// once, so the store has no record that keeps the next visit from choosing it again.
///
/// Thread-safe.
final class FailedMoves {

  /// Shorter than the first interval between the visits of misplaced pins. It doubles with each
  /// failure, so that such moves cannot fill a transfer window permanently.
  private static final Duration BACKOFF = Duration.ofMinutes(8);

  private static final int DOUBLINGS_MAX = 6;
  private static final int ENTRIES_MAX = 10_000;

  private record Move(Cid cid, String target) {}

  private record Failure(Instant time, int doublings) {}

  private final LinkedHashMap<Move, Failure> failures = new LinkedHashMap<>();

  synchronized void add(Cid cid, String target, Instant now) {
    Move move = new Move(cid, target);
    Failure last = failures.get(move);
    failures.putLast(
        move, new Failure(now, last == null ? 0 : Math.min(DOUBLINGS_MAX, last.doublings() + 1)));
    if (failures.size() > ENTRIES_MAX) {
      failures.pollFirstEntry();
    }
  }

  synchronized boolean contains(Cid cid, String target) {
    return failures.containsKey(new Move(cid, target));
  }

  synchronized boolean isBackingOff(Cid cid, String target, Instant now) {
    Failure last = failures.get(new Move(cid, target));
    return last != null
        && !Reconciler.hasElapsed(BACKOFF.multipliedBy(1L << last.doublings()), last.time(), now);
  }
}
