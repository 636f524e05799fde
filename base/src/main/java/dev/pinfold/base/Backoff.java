package dev.pinfold.base;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Capped exponential backoff. The delay starts at `first` and doubles up to `max`.
///
/// An instance counts the failures of one retry loop and is not thread-safe. A caller that already
/// has a count uses [#delay].
public final class Backoff {

  private final Duration first;
  private final Duration max;
  private final @Nullable RandomGenerator random;
  private int doublings;

  /// Creates a backoff without jitter.
  public Backoff(Duration first, Duration max) {
    this(first, max, null);
  }

  /// Creates a backoff that applies [#jitter] to each delay, unless `random` is null.
  public Backoff(Duration first, Duration max, @Nullable RandomGenerator random) {
    this.first = first;
    this.max = max;
    this.random = random;
  }

  /// Counts a failure and returns the delay before the next attempt.
  public Duration next() {
    Duration delay = delay(first, max, doublings);
    doublings = Math.min(doublings + 1, Long.SIZE);
    return random == null ? delay : jitter(delay, random);
  }

  /// Returns to the first delay, typically after a success.
  public void reset() {
    doublings = 0;
  }

  /// Returns `first` doubled the given number of times, but at most `max`.
  public static Duration delay(Duration first, Duration max, int doublings) {
    Duration delay = first.compareTo(max) < 0 ? first : max;
    for (int i = 0; i < Math.min(doublings, Long.SIZE); i++) {
      delay = delay.compareTo(max.minus(delay)) < 0 ? delay.plus(delay) : max;
    }
    return delay;
  }

  /// Shortens a delay randomly by up to half, so that many clients do not retry at once.
  public static Duration jitter(Duration delay, RandomGenerator random) {
    long half = delay.toNanos() / 2;
    return Duration.ofNanos(half + random.nextLong(half + 1));
  }

  /// Varies the interval between successful attempts by up to a tenth, if this backoff has jitter.
  public Duration around(Duration interval) {
    long tenth = interval.toNanos() / 10;
    return random == null ? interval : interval.plusNanos(random.nextLong(-tenth, tenth + 1));
  }
}
