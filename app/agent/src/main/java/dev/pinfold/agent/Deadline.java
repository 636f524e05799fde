package dev.pinfold.agent;

import java.time.Duration;

/// A deadline that can be reset. It serves both as the timeout of a whole call and as an idle
/// timeout.
///
/// It uses the JVM's monotonic clock, so a change of the wall clock cannot cancel a call.
/// Thread-safe.
final class Deadline {

  private final long spanNanos;
  private volatile long atNanos;

  private Deadline(long spanNanos) {
    this.spanNanos = spanNanos;
    this.atNanos = System.nanoTime() + spanNanos;
  }

  static Deadline in(Duration span) {
    return new Deadline(span.toNanos());
  }

  /// Restarts the timeout after progress.
  void extend() {
    atNanos = System.nanoTime() + spanNanos;
  }

  /// Returns the remaining time, or 0 if the deadline has passed.
  long remainingNanos() {
    return Math.max(0, atNanos - System.nanoTime());
  }

  boolean passed() {
    return remainingNanos() == 0;
  }
}
