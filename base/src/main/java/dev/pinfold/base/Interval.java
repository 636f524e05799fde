package dev.pinfold.base;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// Limits how often something runs, by the monotonic timer. A new interval is due. Thread-safe.
public final class Interval {

  private final InstantSource timer;
  private final Duration length;
  private @Nullable Instant started;

  /// @param clock see [SteadyClock#timer]
  public Interval(InstantSource clock, Duration length) {
    this.timer = SteadyClock.timer(clock);
    this.length = length;
  }

  /// Returns an interval that is first due after its length.
  public static Interval started(InstantSource clock, Duration length) {
    Interval interval = new Interval(clock, length);
    interval.restart();
    return interval;
  }

  /// Returns the time until the interval is due, which is not positive once it is.
  public synchronized Duration remaining() {
    return started == null
        ? Duration.ZERO
        : Duration.between(timer.instant(), started.plus(length));
  }

  public boolean isDue() {
    return !remaining().isPositive();
  }

  /// Returns whether the interval is due, and if so, restarts it.
  public synchronized boolean take() {
    boolean due = isDue();
    if (due) {
      restart();
    }
    return due;
  }

  public synchronized void restart() {
    started = timer.instant();
  }

  /// Makes the interval due now.
  public synchronized void expire() {
    started = null;
  }
}
