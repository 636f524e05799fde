package dev.pinfold.pins;

import dev.pinfold.base.SteadyClock;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.atomic.AtomicLong;

/// A clock that tests advance manually.
public final class HandClock extends Clock implements SteadyClock.Monotonic {

  private final AtomicLong nanos = new AtomicLong();
  private volatile Instant now;

  public HandClock(Instant start) {
    this.now = start;
  }

  /// Lets time pass. A negative duration is a [#jump].
  public void advance(Duration by) {
    nanos.addAndGet(by.isNegative() ? 0 : by.toNanos());
    jump(by);
  }

  /// Sets the wall clock, while no time passes.
  public void jump(Duration by) {
    now = now.plus(by);
  }

  @Override
  public long nanoTime() {
    return nanos.get();
  }

  @Override
  public Instant instant() {
    return now;
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    throw new UnsupportedOperationException("the clock has no zones");
  }
}
