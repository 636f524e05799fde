package dev.pinfold.shards.router;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// Exponential backoff between the attempts of one request.
///
/// Not thread-safe.
final class RetryBackoff {
  private static final Duration PAUSE_MAX = Duration.ofMillis(100);

  /// The detail that marks the failure of a shard that has had no leader for a whole timeout.
  static final String OUTAGE = "outage";

  /// The timeout during such an outage. Requests that wait longer would use up their client's
  /// threads and connections, which the requests for other shards need.
  private static final Duration OUTAGE_LIMIT = Duration.ofSeconds(1);

  private final Duration limit;
  private long since;
  private int failures;

  RetryBackoff(Duration limit) {
    this.limit = limit;
  }

  /// Waits after a failed attempt. The first retry is immediate, because a stale map is the likely
  /// cause.
  ///
  /// @throws ProblemException `shard_unavailable` if attempts have failed for longer than the limit
  void after(ProblemException failure) {
    if (failures++ == 0) {
      since = System.nanoTime();
    } else if (hasWaited(limit)
        || (failure.problem().details().containsKey(OUTAGE) && hasWaited(OUTAGE_LIMIT))) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.SHARD_UNAVAILABLE,
              "the request was not executed because a shard is unavailable: "
                  + failure.problem().message()),
          failure);
    }
    pause(failures - 1);
  }

  private boolean hasWaited(Duration time) {
    return System.nanoTime() - since > time.toNanos();
  }

  /// Sleeps for a random time whose upper limit grows with the number of attempts.
  static void pause(int tries) {
    long bound = Backoff.delay(Duration.ofMillis(1), PAUSE_MAX, tries).toMillis();
    try {
      Thread.sleep(ThreadLocalRandom.current().nextLong(bound));
    } catch (InterruptedException _) {
      throw RetryableErrors.cancelled();
    }
  }
}
