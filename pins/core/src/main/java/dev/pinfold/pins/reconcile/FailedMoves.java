package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;

/// Remembers the targets of failed moves. A pin with all of its replicas releases such a target at
/// once, so no placement keeps the next visit from choosing it again.
///
/// Thread-safe.
final class FailedMoves {

  /// Shorter than the first interval between the visits of misplaced pins. It doubles with each
  /// failed retry, so that such moves cannot fill a transfer window permanently.
  private static final Duration BACKOFF = Duration.ofMinutes(8);

  private static final int DOUBLINGS_MAX = 6;
  private static final int ENTRIES_MAX = 10_000;

  private record Move(Cid cid, String target) {}

  private record Failure(Instant time, int doublings) {
    Duration backoff() {
      return BACKOFF.multipliedBy(1L << doublings);
    }
  }

  private final LinkedHashMap<Move, Failure> failures = new LinkedHashMap<>();

  synchronized void add(Cid cid, String target, Instant now) {
    Move move = new Move(cid, target);
    Failure last = failures.get(move);
    // A repair ignores the backoff, so its failure does not show that the backoff was too short.
    int doublings = last == null ? 0 : last.doublings() + (isBackingOff(cid, target, now) ? 0 : 1);
    failures.putLast(move, new Failure(now, Math.min(DOUBLINGS_MAX, doublings)));
    if (failures.size() > ENTRIES_MAX) {
      failures.pollFirstEntry();
    }
  }

  /// Adds the failed moves that another server has received, or this one before a restart.
  ///
  /// @param history the pin's events, newest first
  synchronized void addFromHistory(Cid cid, List<PinEvent> history) {
    for (PinEvent event : history.reversed()) {
      Failure last = failures.get(new Move(cid, event.peer()));
      if (event.kind() == PinEvent.Kind.FAILED
          && (last == null || event.at().isAfter(last.time()))
          && history.stream().anyMatch(other -> isReleaseAfter(event, other))) {
        add(cid, event.peer(), event.at());
      }
    }
  }

  private static boolean isReleaseAfter(PinEvent failure, PinEvent event) {
    return event.kind() == PinEvent.Kind.UNASSIGNED
        && event.peer().equals(failure.peer())
        && event.at().equals(failure.at());
  }

  synchronized boolean contains(Cid cid, String target) {
    return failures.containsKey(new Move(cid, target));
  }

  synchronized boolean isBackingOff(Cid cid, String target, Instant now) {
    Failure last = failures.get(new Move(cid, target));
    return last != null && !Reconciler.hasElapsed(last.backoff(), last.time(), now);
  }

  /// Returns when the first of the current backoffs ends, or [Instant#MAX] without a backoff.
  synchronized Instant nextExpiry(Instant now) {
    return failures.values().stream()
        .map(failure -> failure.time().plus(failure.backoff()))
        .filter(now::isBefore)
        .min(Instant::compareTo)
        .orElse(Instant.MAX);
  }
}
