package dev.pinfold.content.http;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A deadline that can be reset. It uses the JVM's monotonic clock, so a change of the wall clock
/// cannot cancel a call. Thread-safe.
public final class Deadline {

  /// A deadline that never passes.
  public static final Deadline NONE = new Deadline(Long.MAX_VALUE / 2, true, () -> true);

  private static final long POLL_NANOS = Duration.ofMillis(250).toNanos();

  private final long spanNanos;
  private final boolean perWait;
  private final BooleanSupplier keepWaiting;
  private final @Nullable BooleanSupplier wanted;
  private volatile long atNanos;

  private Deadline(long spanNanos, boolean perWait, BooleanSupplier keepWaiting) {
    this(spanNanos, perWait, keepWaiting, null);
  }

  private Deadline(
      long spanNanos,
      boolean perWait,
      BooleanSupplier keepWaiting,
      @Nullable BooleanSupplier wanted) {
    this.wanted = wanted;
    this.spanNanos = spanNanos;
    this.perWait = perWait;
    this.keepWaiting = keepWaiting;
    this.atNanos = System.nanoTime() + spanNanos;
  }

  /// Returns a deadline for a whole call.
  public static Deadline in(Duration span) {
    return new Deadline(span.toNanos(), false, () -> false);
  }

  /// Returns a deadline for a call that is also cancelled once `wanted` is false. A timer thread
  /// evaluates `wanted`, so it must not block.
  public static Deadline in(Duration span, BooleanSupplier wanted) {
    return new Deadline(span.toNanos(), false, () -> false, wanted);
  }

  /// Returns an idle timeout, which restarts whenever data is sent or received.
  ///
  /// @param span zero for no timeout
  public static Deadline idle(Duration span) {
    return span.isZero() ? NONE : new Deadline(span.toNanos(), true, () -> false);
  }

  /// Returns a deadline that passes once `wanted` is false. A timer thread evaluates it after each
  /// `interval` without data, so it must not block.
  public static Deadline whileWanted(Duration interval, BooleanSupplier wanted) {
    return new Deadline(interval.toNanos(), true, wanted);
  }

  /// Restarts the timeout after progress.
  public void extend() {
    atNanos = System.nanoTime() + spanNanos;
  }

  /// Returns the remaining time, or 0 if the deadline has passed.
  public long remainingNanos() {
    return Math.max(0, atNanos - System.nanoTime());
  }

  public boolean passed() {
    if (remainingNanos() == 0 && keepWaiting.getAsBoolean()) {
      extend();
    }
    return remainingNanos() == 0;
  }

  /// Returns the shorter of `timeout` and the time until this deadline is sure to pass.
  Duration boundedBy(Duration timeout) {
    return perWait ? timeout : Duration.ofNanos(Math.min(timeout.toNanos(), remainingNanos()));
  }

  boolean isCancelled() {
    return wanted != null && !wanted.getAsBoolean();
  }

  /// Returns the time until a waiting call must check this deadline again.
  long nextCheckNanos() {
    return wanted == null ? remainingNanos() : Math.min(POLL_NANOS, remainingNanos());
  }

  /// Records that a connection is active.
  void touch() {
    if (perWait) {
      extend();
    }
  }
}
