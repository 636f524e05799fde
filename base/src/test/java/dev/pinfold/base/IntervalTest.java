package dev.pinfold.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class IntervalTest {

  private static final Duration LENGTH = Duration.ofNanos(10);

  private static final class TestClock implements InstantSource, SteadyClock.Monotonic {
    private Instant wall = Instant.EPOCH;
    private long nanos;

    @Override
    public Instant instant() {
      return wall;
    }

    @Override
    public long nanoTime() {
      return nanos;
    }
  }

  private final TestClock clock = new TestClock();

  @Test
  void aNewIntervalIsDueOnceInEachLength() {
    Interval interval = new Interval(clock, LENGTH);
    assertTrue(interval.take());
    clock.nanos = 9;
    assertFalse(interval.take());
    clock.nanos = 10;
    assertTrue(interval.take());
    assertFalse(interval.isDue());
    interval.expire();
    assertTrue(interval.isDue());
  }

  @Test
  void aStartedIntervalIgnoresJumpsOfTheWallClock() {
    Interval interval = Interval.started(clock, LENGTH);
    clock.nanos = 3;
    for (long seconds : new long[] {3_600, -3_600}) {
      clock.wall = Instant.ofEpochSecond(seconds);
      assertEquals(Duration.ofNanos(7), interval.remaining());
    }
  }
}
