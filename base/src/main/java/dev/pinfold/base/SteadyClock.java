package dev.pinfold.base;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/// Reads a wall clock together with the monotonic clock, to measure for how long the wall clock
/// has run without a jump.
///
/// Thread-safe.
public final class SteadyClock {

  /// Two times that differ by no more than this agree. Smaller steps of a clock add up.
  public static final Duration TOLERANCE = Duration.ofMinutes(1);

  /// A wall clock that also supplies the monotonic time, so that a test can let days pass.
  public interface Monotonic {
    /// See [System#nanoTime].
    long nanoTime();
  }

  /// One reading of both clocks.
  ///
  /// @param elapsed the monotonic time since the creation of the [SteadyClock]
  /// @param steady the monotonic time since the last jump, at most `elapsed`
  public record Reading(Instant time, Duration elapsed, Duration steady) {

    /// Returns the time that the wall clock should show at a later reading.
    public Instant projectTo(Reading later) {
      return time.plus(later.elapsed.minus(elapsed));
    }
  }

  private final InstantSource wall;
  private final LongSupplier nanos;
  private final long created;
  private Reading lastJump;

  public SteadyClock(InstantSource wall) {
    this.wall = wall;
    this.nanos = nanosOf(wall);
    this.created = nanos.getAsLong();
    this.lastJump = new Reading(wall.instant(), Duration.ZERO, Duration.ZERO);
  }

  private static LongSupplier nanosOf(InstantSource wall) {
    return wall instanceof Monotonic own ? own::nanoTime : () -> System.nanoTime();
  }

  /// Returns a monotonic timer, which starts at a clock's time and ignores its jumps. Its readings
  /// are comparable only with each other, and must not be stored.
  public static InstantSource timer(InstantSource wall) {
    LongSupplier nanos = nanosOf(wall);
    Instant origin = wall.instant().minusNanos(nanos.getAsLong());
    return () -> origin.plusNanos(nanos.getAsLong());
  }

  public static boolean agree(Instant one, Instant other) {
    return Duration.between(one, other).abs().compareTo(TOLERANCE) <= 0;
  }

  public synchronized Reading read() {
    Duration elapsed = Duration.ofNanos(nanos.getAsLong() - created);
    Reading now = new Reading(wall.instant(), elapsed, elapsed.minus(lastJump.elapsed));
    if (agree(lastJump.projectTo(now), now.time)) {
      return now;
    }
    lastJump = new Reading(now.time, elapsed, Duration.ZERO);
    return lastJump;
  }
}
