package dev.pinfold.shards.router;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.wire.Refusals;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// The pauses between the tries of one request. For one thread.
final class Patience {
  private static final long PAUSE_MAX_MILLIS = 100;

  private final Duration limit;
  private long since;
  private int failures;

  Patience(Duration limit) {
    this.limit = limit;
  }

  /// Waits after a failure; not after the first, which a stale map explains.
  ///
  /// @throws ProblemException `shard_unavailable` if they have gone on for too long
  void after(ProblemException failure) {
    if (failures++ == 0) {
      since = System.nanoTime();
    } else if (System.nanoTime() - since > limit.toNanos()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              "shard_unavailable",
              "nothing was done, as a shard takes no requests: " + failure.problem().message()),
          failure);
    }
    pause(failures - 1);
  }

  /// Sleeps for a random time that grows with the tries so far.
  static void pause(int tries) {
    try {
      Thread.sleep(
          ThreadLocalRandom.current()
              .nextLong(Math.min(PAUSE_MAX_MILLIS, 1L << Math.min(tries, 10))));
    } catch (InterruptedException _) {
      throw Refusals.cancelled();
    }
  }
}
