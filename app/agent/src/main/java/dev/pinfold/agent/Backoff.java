package dev.pinfold.agent;

import java.time.Duration;
import java.util.random.RandomGenerator;

/// Exponential backoff. Half of each delay is random, so that agents do not all retry at once. Not
/// thread-safe.
final class Backoff {

  private static final int DOUBLINGS_MAX = 20;

  private final Duration min;
  private final Duration max;
  private final RandomGenerator random;
  private int failures;

  Backoff(AgentOptions.Times times, RandomGenerator random) {
    this.min = times.pauseMin();
    this.max = times.pauseMax();
    this.random = random;
  }

  void succeeded() {
    failures = 0;
  }

  /// Records a failure and returns the delay before the next attempt.
  Duration failed() {
    long nanos = min.toNanos() << Math.min(failures, DOUBLINGS_MAX);
    failures++;
    long bound = nanos <= 0 ? max.toNanos() : Math.min(nanos, max.toNanos());
    return Duration.ofNanos(bound / 2 + random.nextLong(bound / 2 + 1));
  }

  /// Returns the duration with up to 10% of jitter in either direction.
  Duration around(Duration span) {
    long tenth = span.toNanos() / 10;
    return span.plusNanos(random.nextLong(-tenth, tenth + 1));
  }
}
