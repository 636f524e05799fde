package dev.pinfold.base;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs [PeriodicTask]s in turn on one thread. Their delays are measured by the monotonic timer, so
/// a jump of the wall clock affects none. A running task is listed on the [TaskBoard] that was
/// current when the runner was created.
///
/// Thread-safe.
public final class TaskRunner implements AutoCloseable {

  /// Longer delays are shortened, so that no sum of nanoseconds overflows.
  private static final long DELAY_NANOS_MAX = Long.MAX_VALUE / 4;

  private final String name;
  private final List<PeriodicTask> tasks;
  private final TaskBoard board = TaskBoard.current();
  private final Semaphore wakeups = new Semaphore(0);
  private volatile @Nullable Thread thread;
  private volatile boolean stopped;

  /// @param name the name of the thread
  /// @param tasks run in this order if they are due at the same time
  public TaskRunner(String name, List<PeriodicTask> tasks) {
    this.name = name;
    this.tasks = List.copyOf(tasks);
    tasks.forEach(task -> task.runOn(this));
  }

  /// Starts the thread. The first runs follow after a delay.
  public void start(Thread.Builder builder, Duration delay) {
    Thread made = builder.name(name).unstarted(() -> loop(delay));
    thread = made;
    board.addAll(tasks);
    made.start();
  }

  /// Runs each task once on the calling thread, and returns whether one has more work at once.
  public boolean runOnce() {
    boolean more = false;
    for (PeriodicTask task : tasks) {
      more |= task.runOnce().isZero();
    }
    return more;
  }

  private void loop(Duration initialDelay) {
    long[] due = new long[tasks.size()];
    Arrays.fill(due, after(initialDelay));
    try {
      while (!stopped) {
        long now = System.nanoTime();
        long next = now + DELAY_NANOS_MAX;
        for (int i = 0; i < due.length && !stopped; i++) {
          if (due[i] - now <= 0 || tasks.get(i).isWoken()) {
            due[i] = after(tasks.get(i).runOnce());
          }
          next = due[i] - next < 0 ? due[i] : next;
        }
        sleep(next - System.nanoTime());
      }
    } finally {
      board.removeAll(tasks);
    }
  }

  private static long after(Duration delay) {
    return System.nanoTime() + Math.clamp(TimeUnit.NANOSECONDS.convert(delay), 0, DELAY_NANOS_MAX);
  }

  private void sleep(long nanos) {
    try {
      if (!stopped && (nanos <= 0 || wakeups.tryAcquire(nanos, TimeUnit.NANOSECONDS))) {
        boolean _ = Thread.interrupted();
      }
    } catch (InterruptedException _) {
      // An interrupt only ends the delay. The loop ends if cancel() sent it.
    }
    wakeups.drainPermits();
  }

  void wake() {
    if (wakeups.availablePermits() == 0) {
      wakeups.release();
    }
  }

  void stop() {
    stopped = true;
    wakeups.release();
  }

  void cancel() {
    stop();
    Thread running = thread;
    if (running != null) {
      running.interrupt();
    }
  }

  boolean isStopped() {
    return stopped;
  }

  void join() {
    Thread running = thread;
    if (running != null) {
      Threads.join(running);
    }
  }

  boolean join(Duration timeout) {
    Thread running = thread;
    try {
      return running == null || !running.isAlive() || running.join(timeout);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Stops all tasks, and waits for the current run to finish.
  @Override
  public void close() {
    stop();
    join();
  }
}
