package dev.pinfold.http;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The time that a client gives its request, with the header `X-Request-Timeout` in seconds. When
/// it is over, the thread that works on the request is interrupted, and so is all that it waits
/// for.
final class TimeLimit implements AutoCloseable {

  static final String HEADER = "X-Request-Timeout";

  private static final double SECONDS_MAX = 86_400;

  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("request-timeouts").factory());

  static {
    TIMER.setRemoveOnCancelPolicy(true);
  }

  private final Thread thread = Thread.currentThread();
  private final @Nullable Future<?> end;
  private boolean over;
  private boolean passed;

  private TimeLimit(@Nullable Duration time) {
    this.end =
        time == null ? null : TIMER.schedule(this::pass, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Begins to count for a request that this thread works on.
  ///
  /// @param seconds the header; null for no limit
  /// @throws ProblemException `invalid_timeout`
  static TimeLimit of(@Nullable String seconds) {
    return new TimeLimit(parse(seconds));
  }

  static @Nullable Duration parse(@Nullable String seconds) {
    if (seconds == null) {
      return null;
    }
    if (seconds.matches("\\d{1,5}(\\.\\d{1,9})?")) {
      double number = Double.parseDouble(seconds);
      if (number > 0 && number <= SECONDS_MAX) {
        return Duration.ofNanos((long) (number * 1e9));
      }
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                "invalid_timeout",
                HEADER + " is a number of seconds, such as 2.5, up to a day.")
            .with("found", seconds));
  }

  private synchronized void pass() {
    if (!over) {
      passed = true;
      thread.interrupt();
    }
  }

  /// What is told in the stead of a failure: that the time was over, if it was.
  RuntimeException told(RuntimeException failure) {
    synchronized (this) {
      if (!passed) {
        return failure;
      }
    }
    return new ProblemException(
        Problem.of(
            Problem.Kind.CANCELLED,
            "deadline_exceeded",
            "The time that the request gave is over. A change may have been made, or not."),
        failure);
  }

  /// Ends the count. The thread is not interrupted any more.
  @Override
  public void close() {
    synchronized (this) {
      over = true;
      if (passed) {
        boolean _ = Thread.interrupted();
      }
    }
    if (end != null) {
      end.cancel(false);
    }
  }
}
