package dev.pinfold.fleet.runtime;

import java.util.IdentityHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Replaces `synchronized`, `wait` and `notify` in one process. The JVM hands over a contended
/// monitor on a thread of its own, at an unpredictable time.
@SuppressWarnings("LockNotBeforeTry") // The rewritten code pairs the calls.
final class Monitors {
  private static final class Monitor {
    final ReentrantLock lock = new ReentrantLock();
    final WaitQueue waiters = new WaitQueue();
    int entries;
  }

  private final IdentityHashMap<Object, Monitor> inUse = new IdentityHashMap<>();

  void enter(Object object) {
    Monitor monitor = inUse.computeIfAbsent(object, _ -> new Monitor());
    monitor.entries++;
    monitor.lock.lock();
  }

  void exit(Object object) {
    Monitor monitor = inUse.get(object);
    monitor.lock.unlock();
    if (--monitor.entries == 0) {
      inUse.remove(object);
    }
  }

  void await(Object object, long nanos) throws InterruptedException {
    Monitor monitor = inUse.get(object);
    int depth = monitor.lock.getHoldCount();
    for (int i = 0; i < depth; i++) {
      monitor.lock.unlock();
    }
    try {
      monitor.waiters.await(nanos);
    } finally {
      for (int i = 0; i < depth; i++) {
        monitor.lock.lock();
      }
    }
  }

  void signalAll(Object object) {
    inUse.get(object).waiters.signalAll();
  }
}
