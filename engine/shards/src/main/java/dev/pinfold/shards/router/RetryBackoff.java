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
    } else if (System.nanoTime() - since > limit.toNanos()) {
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
