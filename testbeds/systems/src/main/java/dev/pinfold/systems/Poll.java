package dev.pinfold.systems;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.pollinterval.PollInterval;

/// Waits for a condition with Awaitility.
///
/// The first check is immediate, and every check runs on the calling thread. An exception from the
/// condition ends the wait and is rethrown unchanged, even a checked one. Exceptions in other
/// threads are ignored. A timeout throws an [AssertionError].
public final class Poll {
  private static final double GROWTH = 1.05;

  private final PollInterval interval;
  private final Duration timeout;

  private Poll(PollInterval interval, Duration timeout) {
    this.interval = interval;
    this.timeout = timeout;
  }

  /// Returns a poll with a fixed interval.
  public static Poll every(long millis, Duration timeout) {
    return growing(millis, millis, timeout);
  }

  /// Returns a poll whose interval grows by 5% per check, for conditions that are expensive to
  /// check.
  public static Poll growing(long firstMillis, long longestMillis, Duration timeout) {
    return new Poll(
        (count, _) ->
            Duration.ofMillis(
                (long) Math.min((double) longestMillis, firstMillis * Math.pow(GROWTH, count - 1))),
        timeout);
  }

  /// Waits until a condition is true.
  public void until(String what, Callable<Boolean> condition) {
    until(() -> what, condition);
  }

  /// Waits until a condition is true. The description is computed only after a timeout.
  public void until(Supplier<String> what, Callable<Boolean> condition) {
    try {
      Awaitility.await()
          .pollInSameThread()
          .dontCatchUncaughtExceptions()
          .pollDelay(Duration.ZERO)
          .pollInterval(interval)
          .atMost(timeout)
          .until(() -> checkInterruptibly(condition));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("timed out waiting: " + what.get(), e);
    }
  }

  /// Awaitility ignores interrupts, which JUnit's timeouts rely on.
  private static boolean checkInterruptibly(Callable<Boolean> condition) throws Exception {
    boolean met = condition.call();
    if (!met && Thread.interrupted()) {
      throw new InterruptedException();
    }
    return met;
  }

  /// Waits until a value is accepted, and returns it. A timeout reports the last value.
  public <T> T until(String what, Callable<T> value, Predicate<T> accepted) {
    List<T> last = new ArrayList<>(1);
    until(
        () -> what + "; last value: " + last,
        () -> {
          last.clear();
          last.add(value.call());
          return accepted.test(last.getFirst());
        });
    return last.getFirst();
  }
}
