package dev.pinfold.bench.served.harness;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// The times at which the requests of a load are due, as values of [System#nanoTime].
///
/// @param perSecond the request rate, or 0 if every request is due immediately
public record Schedule(long start, double perSecond, Duration time) {

  public static Schedule fromNow(double perSecond, Duration time) {
    return new Schedule(System.nanoTime(), perSecond, time);
  }

  /// Returns when a request is due. Requests are numbered from 0.
  public long due(long number) {
    return perSecond == 0 ? System.nanoTime() : start + (long) (number * 1e9 / perSecond);
  }

  public boolean isOverAt(long nanoTime) {
    return nanoTime - start >= time.toNanos();
  }

  public static void sleepUntil(long nanoTime) {
    for (long left; (left = nanoTime - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
  }
}
