package dev.pinfold.pins.testkit;

import dev.pinfold.base.SteadyClock;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/// A clock that tests advance manually.
///
/// Thread-safe.
public final class SettableClock extends Clock implements SteadyClock.Monotonic {

  private final AtomicReference<Instant> now;
  private final AtomicLong nanos = new AtomicLong();

  public SettableClock(Instant start) {
    this.now = new AtomicReference<>(start);
  }

  /// Lets time pass. A negative duration is a [#jump].
  public void advance(Duration by) {
    nanos.addAndGet(by.isNegative() ? 0 : by.toNanos());
    jump(by);
  }

  /// Sets the wall clock, while no time passes.
  public void jump(Duration by) {
    now.updateAndGet(before -> before.plus(by));
  }

  @Override
  public long nanoTime() {
    return nanos.get();
  }

  @Override
  public Instant instant() {
    return now.get();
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
