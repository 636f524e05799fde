package dev.pinfold.base;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Slows down background work by resting after each of its steps. The rest is proportional to the
/// step, so it grows when the machine is busy.
///
/// Not thread-safe.
public final class Throttle {

  private final int factor;
  private final long restNanosMax;
  private long stepStart = System.nanoTime();

  /// Starts the first step.
  ///
  /// @param factor the length of a rest relative to its step; 0 for no rest
  public Throttle(int factor, Duration restMax) {
    this.factor = factor;
    this.restNanosMax = restMax.toNanos();
  }

  /// Ends a step, rests, and starts the next step. An interrupt ends the rest, and stays set.
  public void rest() {
    LockSupport.parkNanos(Math.min(restNanosMax, factor * (System.nanoTime() - stepStart)));
    stepStart = System.nanoTime();
  }
}
