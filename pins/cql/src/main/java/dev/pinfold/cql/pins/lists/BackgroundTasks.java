package dev.pinfold.cql.pins.lists;

import dev.pinfold.base.ProblemException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Runs optional background tasks one at a time, from a bounded queue. A dropped or failed task is
/// rediscovered by the next reader.
///
/// Safe for use by many threads.
final class BackgroundTasks implements AutoCloseable {

  private static final int WAITING_MAX = 256;

  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          1,
          1,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(WAITING_MAX),
          Thread.ofPlatform().daemon().name("cql-chores").factory(),
          (_, _) -> dropped.incrementAndGet());

  /// Queues a task; drops it if the queue is full.
  void add(Runnable chore) {
    thread.execute(() -> run(chore));
  }

  private void run(Runnable chore) {
    try {
      chore.run();
    } catch (ProblemException _) {
      // The next reader of the list finds the same work.
      failed.incrementAndGet();
    }
  }

  /// Number of tasks dropped because the queue was full.
  long dropped() {
    return dropped.get();
  }

  /// Number of failed tasks.
  long failed() {
    return failed.get();
  }

  /// Waits for the running task and drops the others.
  @Override
  public void close() {
    thread.shutdown();
    thread.getQueue().clear();
    thread.close();
  }
}
