package dev.pinfold.pins.reconcile;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Schedules the visits of pins that stay misplaced, at intervals that double.
///
/// Thread-safe.
final class RevisitSchedule {

  /// A move to a released agent can take a whole lease to fail, and must not restart at once.
  private static final long INTERVAL_MIN = Duration.ofMinutes(10).toSeconds();

  private static final long INTERVAL_MAX = Duration.ofHours(6).toSeconds();

  private @Nullable Instant misplacedSince;
  private Instant lastVisit = Instant.EPOCH;

  /// The sum of the completed intervals. A difference of times would include jumps of the clock.
  private long waitedSeconds;

  /// The time of one additional visit, for the moves that were backing off at the last regular one.
  private Instant followUp = Instant.MAX;

  /// Returns whether a visit is due, and if so, schedules the next one.
  ///
  /// @param since the time since which some pin has been misplaced
  synchronized boolean advance(Instant since, Instant now, FailedMoves failedMoves) {
    if (!since.equals(misplacedSince)) {
      misplacedSince = since;
      restart(since);
    }
    if (now.isBefore(lastVisit)) {
      // The clock was set back.
      restart(now);
    }
    long interval = Math.clamp(waitedSeconds, INTERVAL_MIN, INTERVAL_MAX);
    if (!now.isBefore(lastVisit.plusSeconds(interval))) {
      lastVisit = now;
      waitedSeconds += interval;
      followUp = failedMoves.nextExpiry(now);
      return true;
    }
    if (now.isAfter(followUp)) {
      followUp = Instant.MAX;
      return true;
    }
    return false;
  }

  private void restart(Instant start) {
    lastVisit = start;
    waitedSeconds = 0;
    followUp = Instant.MAX;
  }
}
