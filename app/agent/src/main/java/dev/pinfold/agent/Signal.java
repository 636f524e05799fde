package dev.pinfold.agent;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Wakes a waiting thread early. Thread-safe, with a single waiter.
final class Signal {

  private final Semaphore raised = new Semaphore(0);

  void raise() {
    raised.release();
  }

  /// Discards earlier calls of [#raise()].
  void clear() {
    raised.drainPermits();
  }

  /// Waits for a signal or the timeout. Returns immediately if signalled since the last wait.
  void await(Duration time) throws InterruptedException {
    if (raised.tryAcquire(time.toNanos(), TimeUnit.NANOSECONDS)) {
      raised.drainPermits();
    }
  }
}
