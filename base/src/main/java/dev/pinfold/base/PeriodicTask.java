package dev.pinfold.base;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Runs a step repeatedly on its own thread. Each run returns the delay before the next one.
///
/// Only [#stop], [#cancel] and [#close] end the loop. An exception goes to the task's failure
/// handler. An [Error], or a failure of the handler, goes to the thread's uncaught exception
/// handler, and the step runs again a second later.
///
/// Thread-safe.
public final class PeriodicTask implements AutoCloseable {

  private static final Duration AFTER_ERROR = Duration.ofSeconds(1);

  private final Callable<Duration> step;
  private final Function<Exception, Duration> onFailure;
  private final Thread thread;
  private final Semaphore wakeups = new Semaphore(0);
  private volatile Duration initialDelay = Duration.ZERO;
  private volatile boolean stopped;

  /// Creates a task that has not started yet.
  ///
  /// @param onFailure reports a failed run and returns the delay before the next one. It is not
  ///     called for an [InterruptedException] after the task was stopped.
  public PeriodicTask(
      Thread.Builder thread, Callable<Duration> step, Function<Exception, Duration> onFailure) {
    this.step = step;
    this.onFailure = onFailure;
    this.thread = thread.unstarted(this::loop);
  }

  /// Starts the task with an immediate run.
  public void start() {
    thread.start();
  }

  /// Starts the task. The first run follows after a delay.
  public void startAfter(Duration delay) {
    initialDelay = delay;
    thread.start();
  }

  private void loop() {
    for (sleep(initialDelay); !stopped; ) {
      sleep(runOnce());
    }
  }

  private Duration runOnce() {
    try {
      try {
        return step.call();
      } catch (Exception e) {
        return stopped && e instanceof InterruptedException ? Duration.ZERO : onFailure.apply(e);
      }
    } catch (RuntimeException | Error e) {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      return AFTER_ERROR;
    }
  }

  private void sleep(Duration delay) {
    try {
      if (!stopped
          && wakeups.tryAcquire(TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS)) {
        wakeups.drainPermits();
      }
    } catch (InterruptedException _) {
      // An interrupt only ends the delay. The loop ends if cancel() sent it.
    }
  }

  /// Skips the current delay, or the next one if the step is running.
  public void wake() {
    wakeups.release();
  }

  /// Ends the loop after the current run, without waiting for it.
  public void stop() {
    stopped = true;
    wake();
  }

  /// Ends the loop and interrupts the current run, without waiting for it.
  public void cancel() {
    stop();
    thread.interrupt();
  }

  /// Returns whether the task was stopped or cancelled, so that a long run can end early.
  public boolean isStopped() {
    return stopped;
  }

  /// Waits for the loop to end. An interrupt does not end the wait, and stays set.
  public void join() {
    Threads.join(thread);
  }

  /// Waits for the loop to end, and returns false after a timeout or an interrupt, which stays set.
  public boolean join(Duration timeout) {
    try {
      return !thread.isAlive() || thread.join(timeout);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Cancels the task and waits for the loop to end.
  @Override
  public void close() {
    cancel();
    join();
  }
}
