package dev.pinfold.base;

import java.lang.System.Logger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A named background task. Each run of its step returns the delay before the next one. It runs on
/// its own thread after [#start], or shares the thread of a [TaskRunner].
///
/// An exception of the step is recorded in the task's [TaskStatus], and the step is retried. An
/// [Error], or a failure of the failure handler, also goes to the thread's uncaught exception
/// handler.
///
/// Thread-safe.
public final class PeriodicTask implements AutoCloseable {

  private static final Logger LOG = System.getLogger(PeriodicTask.class.getName());
  private static final ScopedValue<PeriodicTask> CURRENT = ScopedValue.newInstance();
  private static final Duration AFTER_ERROR = Duration.ofSeconds(1);

  private final String name;
  private final Callable<Duration> step;
  private final Function<Exception, Duration> onFailure;
  private final TaskStatus.Recorder recorder = new TaskStatus.Recorder(TaskBoard.current().clock());
  private final Seldom seldom = new Seldom();
  private volatile TaskRunner runner;
  private volatile Thread.Builder builder = Thread.ofPlatform().daemon();
  private volatile boolean woken;

  /// Creates a task that logs its failures.
  ///
  /// @param retry the delay after a failed run
  public PeriodicTask(String name, Callable<Duration> step, Duration retry) {
    this(name, step, null, retry);
  }

  /// Creates a task that reports its failures itself.
  ///
  /// @param onFailure returns the delay before the next run. It is not called for an
  ///   [InterruptedException] after the task was stopped
  public PeriodicTask(
      String name, Callable<Duration> step, Function<Exception, Duration> onFailure) {
    this(name, step, onFailure, Duration.ZERO);
  }

  private PeriodicTask(
      String name,
      Callable<Duration> step,
      @Nullable Function<Exception, Duration> onFailure,
      Duration retry) {
    this.name = name;
    this.step = step;
    this.onFailure =
        onFailure != null
            ? onFailure
            : failure -> {
              log("", failure);
              return retry;
            };
    this.runner = new TaskRunner(name, List.of(this));
  }

  /// Creates a task with a fixed delay between its runs, also after a failure.
  public static PeriodicTask every(String name, Duration delay, Runnable step) {
    return new PeriodicTask(
        name,
        () -> {
          step.run();
          return delay;
        },
        delay);
  }

  /// Runs the part of a step that concerns one item, such as an owner or a page. If it fails, the
  /// current task records the failure, and continues with its other items. Outside a task, the
  /// exception is thrown.
  ///
  /// @param item describes the item; a success clears the failure of the same item
  /// @return the result of `work`, or false after a failure
  public static boolean attempt(String item, BooleanSupplier work) {
    if (!CURRENT.isBound()) {
      return work.getAsBoolean();
    }
    try {
      boolean result = work.getAsBoolean();
      CURRENT.get().recorder.cleared(item);
      return result;
    } catch (RuntimeException e) {
      report(item, e);
      return false;
    }
  }

  /// Records the failure of an item that the caller will retry. Outside a task, it is only logged.
  public static void report(String item, RuntimeException failure) {
    if (CURRENT.isBound()) {
      CURRENT.get().recorder.failed(item, failure);
      CURRENT.get().log(" for " + item, failure);
    } else {
      LOG.log(Logger.Level.WARNING, item + " failed and will be retried", failure);
    }
  }

  /// Adds to the progress of the current task, if there is one.
  public static void processed(int items) {
    if (CURRENT.isBound()) {
      CURRENT.get().recorder.processed(items);
    }
  }

  private void log(String subject, Exception failure) {
    if (!isStopped()) {

      seldom.say(
          failure instanceof ProblemException e ? e.problem().code() : failure.getClass().getName(),
          more ->
              LOG.log(
                  Logger.Level.WARNING,
                  "the task %s failed%s and will be retried: %s%s"
                      .formatted(name, subject, TaskStatus.reason(failure), more),
                  TaskStatus.trace(failure)));
    }
  }

  public String name() {
    return name;
  }

  public TaskStatus status() {
    return recorder.status(name);
  }

  /// Runs the step once on the calling thread, and returns the delay before the next run.
  public Duration runOnce() {
    woken = false;
    try {
      try {
        Duration delay = ScopedValue.where(CURRENT, this).call(step::call);
        recorder.succeeded(delay.isZero());
        return delay;
      } catch (Exception e) {
        recorder.failed(TaskStatus.STEP, e);
        return isStopped() && e instanceof InterruptedException
            ? Duration.ZERO
            : onFailure.apply(e);
      }
    } catch (RuntimeException | Error e) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      recorder.failed(TaskStatus.STEP, e);
      return AFTER_ERROR;
    }
  }

  void runOn(TaskRunner shared) {
    runner = shared;
  }

  boolean isWoken() {
    return woken;
  }

  /// Replaces the platform thread on which the task starts by default.
  public PeriodicTask on(Thread.Builder thread) {
    builder = thread;
    return this;
  }

  /// Starts the task with an immediate run.
  public void start() {
    startAfter(Duration.ZERO);
  }

  /// Starts the task. The first run follows after a delay.
  public void startAfter(Duration delay) {
    runner.start(builder, delay);
  }

  /// Skips the current delay, or the next one if the step is running.
  public void wake() {
    woken = true;
    runner.wake();
  }

  /// Ends the task after the current run, without waiting for it.
  public void stop() {
    runner.stop();
  }

  /// Ends the task and interrupts the current run, without waiting for it.
  public void cancel() {
    runner.cancel();
  }

  /// Returns whether the task was stopped or cancelled, so that a long run can end early.
  public boolean isStopped() {
    return runner.isStopped();
  }

  /// Waits for the task to end. An interrupt does not end the wait, and stays set.
  public void join() {
    runner.join();
  }

  /// Waits for the task to end, and returns false after a timeout or an interrupt, which stays set.
  public boolean join(Duration timeout) {
    return runner.join(timeout);
  }

  /// Stops the task, and waits for the current run to finish.
  public void finish() {
    runner.close();
  }

  /// Cancels the task and waits for it to end.
  @Override
  public void close() {
    cancel();
    join();
  }
}
