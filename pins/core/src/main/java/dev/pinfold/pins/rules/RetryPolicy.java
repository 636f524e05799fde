package dev.pinfold.pins.rules;

import dev.pinfold.base.Backoff;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Exponential backoff for failed placements. The delay starts at `first` and doubles with each
/// failure, up to `longest`. After `attemptsMax` failures, the placement waits for a recover.
public record RetryPolicy(Duration first, Duration longest, int attemptsMax) {

  public static final RetryPolicy DEFAULT =
      new RetryPolicy(Duration.ofSeconds(10), Duration.ofHours(1), 20);

  /// Returns the time of the next attempt, or null if the attempts are used up.
  ///
  /// @param attempts the number of failures so far, at least 1
  @Nullable Instant next(Instant now, int attempts) {
    return attempts >= attemptsMax ? null : now.plus(Backoff.delay(first, longest, attempts - 1));
  }
}
