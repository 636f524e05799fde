package dev.pinfold.fleet.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// A condition variable on the virtual clock. It needs no lock, because only one thread runs at a
/// time.
public final class WaitQueue {
  private final List<Thread> waiting = new ArrayList<>();

  /// Waits for a signal, and returns false after a timeout.
  public boolean await(long nanos) throws InterruptedException {
    Scheduler scheduler = SimulatedProcess.current().scheduler;
    Thread thread = Thread.currentThread();
    long start = scheduler.now();
    waiting.add(thread);
    while (waiting.contains(thread) && !thread.isInterrupted() && scheduler.now() - start < nanos) {
      scheduler.park(nanos - (scheduler.now() - start));
    }
    boolean signalled = !waiting.remove(thread);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return signalled;
  }

  public void awaitUntil(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      await(Scheduler.FOREVER);
    }
  }

  public void signalAll() {
    waiting.forEach(LockSupport::unpark);
    waiting.clear();
  }
}
