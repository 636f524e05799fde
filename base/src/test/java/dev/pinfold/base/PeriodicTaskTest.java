package dev.pinfold.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PeriodicTaskTest {

  private static final Duration NEVER = Duration.ofSeconds(Long.MAX_VALUE);

  private final BlockingQueue<Exception> failures = new LinkedBlockingQueue<>();
  private final BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
  private final Thread.Builder thread =
      Thread.ofVirtual().uncaughtExceptionHandler((_, thrown) -> uncaught.add(thrown));
  private final Semaphore runs = new Semaphore(0);
  private final Semaphore proceed = new Semaphore(0);

  private PeriodicTask task(Callable<Duration> step) {
    return new PeriodicTask(
            "test",
            step,
            failure -> {
              failures.add(failure);
              return Duration.ZERO;
            })
        .on(thread);
  }

  private Duration blockingStep() throws InterruptedException {
    runs.release();
    proceed.acquire();
    return NEVER;
  }

  @Test
  void reportsEveryExceptionAndContinues() throws InterruptedException {
    SplittableRandom random = new SplittableRandom(46);
    List<Exception> expected = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      expected.add(
          List.of(new IOException(), new IllegalStateException(), new InterruptedException())
              .get(random.nextInt(3)));
    }
    Iterator<Exception> next = expected.iterator();
    try (PeriodicTask task =
        task(
            () -> {
              if (!next.hasNext()) {
                runs.release();
                return NEVER;
              }
              if (random.nextBoolean()) {
                throw next.next();
              }
              if (random.nextBoolean()) {
                Thread.currentThread().interrupt();
              }
              return Duration.ofNanos(random.nextLong(-1_000, 1_000));
            })) {
      task.start();
      runs.acquire();
    }
    assertEquals(expected, List.copyOf(failures));
    assertEquals(List.of(), List.copyOf(uncaught));
  }

  @Test
  void reportsAnErrorAsUncaughtAndContinues() throws InterruptedException {
    Error error = new OutOfMemoryError();
    try (PeriodicTask task =
        task(
            () -> {
              throw error;
            })) {
      task.start();
      assertSame(error, uncaught.take());
      assertSame(error, uncaught.take());
    }
    assertEquals(List.of(), List.copyOf(failures));
  }

  @Test
  void survivesAFailingHandler() throws InterruptedException {
    RuntimeException broken = new IllegalStateException();
    try (PeriodicTask task =
        new PeriodicTask(
                "test",
                () -> {
                  throw new IOException();
                },
                _ -> {
                  throw broken;
                })
            .on(thread)) {
      task.start();
      assertSame(broken, uncaught.take());
      task.wake();
      assertSame(broken, uncaught.take());
    }
  }

  @Test
  void aWakeupSkipsTheDelayEvenIfItArrivesDuringARun() throws InterruptedException {
    try (PeriodicTask task = task(this::blockingStep)) {
      task.startAfter(NEVER);
      assertFalse(task.join(Duration.ofMillis(50)));
      assertEquals(0, runs.availablePermits());
      task.wake();
      runs.acquire();
      task.wake();
      proceed.release();
      runs.acquire();
    }
  }

  @Test
  void stopLetsTheCurrentRunFinish() throws InterruptedException {
    AtomicBoolean finished = new AtomicBoolean();
    try (PeriodicTask task =
        task(
            () -> {
              Duration delay = blockingStep();
              finished.set(true);
              return delay;
            })) {
      task.start();
      runs.acquire();
      assertFalse(task.isStopped());
      task.stop();
      assertTrue(task.isStopped());
      assertFalse(task.join(Duration.ofMillis(50)));
      proceed.release();
      task.join();
    }
    assertTrue(finished.get());
    assertEquals(0, runs.availablePermits());
  }

  @Test
  void closeInterruptsTheCurrentRunWithoutReportingAFailure() throws InterruptedException {
    PeriodicTask task = task(this::blockingStep);
    task.start();
    runs.acquire();
    task.close();
    assertTrue(task.join(Duration.ZERO));
    assertEquals(List.of(), List.copyOf(failures));
  }

  @Test
  void aTaskThatNeverStartedCloses() {
    PeriodicTask task = task(this::blockingStep);
    task.close();
    assertTrue(task.join(NEVER));
  }
}
