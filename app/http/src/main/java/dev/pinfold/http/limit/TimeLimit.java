package dev.pinfold.http.limit;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.transport.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Stops a request when its `X-Request-Timeout` (in seconds) expires or its client disconnects. The
/// request's thread is interrupted, which ends any wait and fails the next
/// [dev.pinfold.base.Operation#check].
public final class TimeLimit implements AutoCloseable {

  public static final String HEADER = "X-Request-Timeout";

  private static final double SECONDS_MAX = 86_400;

  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("request-timeouts").factory());

  private static final Duration POLL = Duration.ofMillis(200);

  /// The requests that end when their clients disconnect.
  private static final Map<TimeLimit, BooleanSupplier> WATCHED = new ConcurrentHashMap<>();

  static {
    TIMER.setRemoveOnCancelPolicy(true);
    PeriodicTask.every("request-disconnects", POLL, () -> WATCHED.forEach(TimeLimit::poll)).start();
  }

  private final Thread thread = Thread.currentThread();
  private final @Nullable Future<?> end;
  private boolean over;
  private boolean passed;
  private boolean disconnected;
  private boolean polled;

  private TimeLimit(@Nullable Duration time) {
    this.end =
        time == null ? null : TIMER.schedule(this::pass, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Starts the timer for the current thread's request.
  /// @param seconds the header value; null for no timeout
  /// @throws ProblemException `invalid_timeout`
  public static TimeLimit of(@Nullable String seconds) {
    return new TimeLimit(parse(seconds));
  }

  public static @Nullable Duration parse(@Nullable String seconds) {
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
                ErrorCodes.INVALID_TIMEOUT,
                HEADER + " must be a number of seconds, such as 2.5, and at most one day.")
            .with("found", seconds));
  }

  /// Also stops the request if its client disconnects.
  public void watch(BooleanSupplier clientGone) {
    WATCHED.put(this, clientGone);
  }

  /// Skips the first poll, so that short requests cost no system call.
  private synchronized void poll(BooleanSupplier clientGone) {
    if (polled && !over && !passed && clientGone.getAsBoolean()) {
      disconnected = true;
      pass();
    }
    polled = true;
  }

  private synchronized void pass() {
    if (!over) {
      passed = true;
      thread.interrupt();
    }
  }

  /// Returns the reason if this object has stopped the request, otherwise the given failure.
  public RuntimeException told(RuntimeException failure) {
    synchronized (this) {
      if (!passed) {
        return failure;
      }
      if (disconnected) {
        return new ProblemException(
            Problem.of(Problem.Kind.CANCELLED, Transport.CLIENT_GONE, "The client disconnected."),
            failure);
      }
    }
    return new ProblemException(
        Problem.of(
            Problem.Kind.CANCELLED,
            ErrorCodes.DEADLINE_EXCEEDED,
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
    WATCHED.remove(this);
    if (end != null) {
      end.cancel(false);
    }
  }
}
