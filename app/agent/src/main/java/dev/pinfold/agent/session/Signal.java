package dev.pinfold.agent.session;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Wakes a waiting thread early. Thread-safe, with a single waiter.
public final class Signal {

  private final Semaphore raised = new Semaphore(0);

  public void raise() {
    raised.release();
  }

  /// Discards earlier calls of [#raise()].
  public void clear() {
    raised.drainPermits();
  }

  /// Waits for a signal. Returns immediately if signalled since the last wait.
  public void await() throws InterruptedException {
    raised.acquire();
    raised.drainPermits();
  }

  /// Waits for a signal or the timeout. Returns immediately if signalled since the last wait.
  public void await(Duration time) throws InterruptedException {
    if (raised.tryAcquire(time.toNanos(), TimeUnit.NANOSECONDS)) {
      raised.drainPermits();
    }
  }
}
