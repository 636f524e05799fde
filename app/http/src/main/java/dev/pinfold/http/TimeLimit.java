package dev.pinfold.http;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Enforces the client's `X-Request-Timeout` header, given in seconds. On expiry the request's
/// thread is interrupted, which cancels whatever it is waiting for.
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

  /// Starts the timer for the current thread's request.
  /// @param seconds the header value; null for no timeout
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
                HEADER + " must be a number of seconds, such as 2.5, and at most one day.")
            .with("found", seconds));
  }

  private synchronized void pass() {
    if (!over) {
      passed = true;
      thread.interrupt();
    }
  }

  /// Returns a `deadline_exceeded` problem if the timeout has expired, otherwise the given failure.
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
            "The request timeout expired. A change may or may not have been applied."),
        failure);
  }

  /// Cancels the timer and clears any interrupt that it caused.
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
