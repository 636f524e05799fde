package dev.pinfold.http.cluster;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Detects an `add` that has lost a directory's entries to a garbage collection. Kubo reads them
/// again after the last file, and then searches the network until the call times out.
///
/// Thread-safe.
final class StallDetector {
  private static final Duration STALL = Duration.ofSeconds(10);
  private static final Duration STALL_PER_ENTRY = Duration.ofMillis(1);

  private final AtomicLong entries = new AtomicLong();
  private volatile long progressed = System.nanoTime();
  private volatile boolean stalled;

  void progress() {
    progressed = System.nanoTime();
  }

  void entry() {
    progress();
    entries.incrementAndGet();
  }

  /// Returns whether the call has stalled by now.
  boolean check() {
    long limit = STALL.plus(STALL_PER_ENTRY.multipliedBy(entries.get())).toNanos();
    if (entries.get() > 0 && System.nanoTime() - progressed > limit) {
      stalled = true;
    }
    return stalled;
  }

  /// Returns whether an earlier [#check] has found a stall.
  boolean hasStalled() {
    return stalled;
  }
}
