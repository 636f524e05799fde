package dev.pinfold.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TaskRunnerTest {

  private static final Duration NEVER = Duration.ofDays(1);

  private final Semaphore done = new Semaphore(0);
  private final BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
  private final Thread.Builder thread =
      Thread.ofVirtual().uncaughtExceptionHandler((_, thrown) -> uncaught.add(thrown));

  /// Returns a task that has work for a number of runs, and signals that run and each later one.
  private PeriodicTask busyFor(int runs) {
    AtomicInteger left = new AtomicInteger(runs);
    return new PeriodicTask(
        "busy",
        () -> {
          if (left.decrementAndGet() > 0) {
            return Duration.ZERO;
          }
          done.release();
          return NEVER;
        },
        NEVER);
  }

  @Test
  void anIdleTaskIsNotPolledAtEachStepOfABusyOne() throws InterruptedException {
    PeriodicTask idle = PeriodicTask.every("idle", NEVER, () -> {});
    PeriodicTask busy = busyFor(1_000);
    try (TaskRunner runner = new TaskRunner("test", List.of(idle, busy))) {
      runner.start(thread, Duration.ZERO);
      done.acquire();
    }
    assertEquals(1, idle.status().steps());
    assertEquals(1_000, busy.status().steps());
  }

  @Test
  void aTaskThatIsAlwaysBusyBlocksNoOther() throws InterruptedException {
    PeriodicTask endless = PeriodicTask.every("endless", Duration.ZERO, () -> {});
    PeriodicTask other = busyFor(100);
    try (TaskRunner runner = new TaskRunner("test", List.of(endless, other))) {
      runner.start(thread, Duration.ZERO);
      done.acquire();
    }
    assertEquals(100, other.status().steps());
  }

  @Test
  void aWakeupRunsOnlyItsTask() throws InterruptedException {
    PeriodicTask idle = PeriodicTask.every("idle", NEVER, () -> {});
    PeriodicTask woken = busyFor(1);
    try (TaskRunner runner = new TaskRunner("test", List.of(idle, woken))) {
      runner.start(thread, Duration.ZERO);
      done.acquire();
      woken.wake();
      done.acquire();
    }
    assertEquals(1, idle.status().steps());
    assertEquals(2, woken.status().steps());
  }

  @Test
  void aTaskThatRunsOutOfMemoryBlocksNoOther() throws InterruptedException {
    Error error = new OutOfMemoryError("test");
    PeriodicTask broken =
        PeriodicTask.every(
            "broken",
            Duration.ZERO,
            () -> {
              throw error;
            });
    PeriodicTask busy = busyFor(1_000);
    try (TaskRunner runner = new TaskRunner("test", List.of(broken, busy))) {
      runner.start(thread, Duration.ZERO);
      done.acquire();
    }
    assertEquals(1_000, busy.status().steps());
    assertSame(error, uncaught.peek());
    assertEquals(uncaught.size(), broken.status().failures());
    assertEquals("java.lang.OutOfMemoryError: test", broken.status().error());
  }

  @Test
  void runOnceReportsWhetherAnyTaskHasMoreWork() {
    PeriodicTask last = PeriodicTask.every("idle", NEVER, () -> {});
    TaskRunner runner = new TaskRunner("test", List.of(busyFor(2), last));
    assertTrue(runner.runOnce());
    assertFalse(runner.runOnce());
    assertEquals(2, last.status().steps());
  }
}
