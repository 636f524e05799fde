package dev.pinfold.base;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state of a [PeriodicTask] since its creation.
///
/// @param busy whether the last run left work for an immediate next one
/// @param steps the number of successful runs
/// @param items the number of pins, requests or changes processed, if the task counts them
/// @param failures the number of failed runs and items
/// @param error the cause of `failingFor`, or else of the last failure; null if there was none
/// @param failingFor the time from the first to the last of the consecutive failures of the step or
///   of one item; null if nothing is failing
public record TaskStatus(
    String name,
    boolean busy,
    long steps,
    long items,
    long failures,
    @Nullable Instant lastSuccess,
    @Nullable Instant lastFailure,
    @Nullable String error,
    @Nullable Duration failingFor) {

  /// A task that has failed for this long raises an alert.
  public static final Duration ALERT_AFTER = Duration.ofMinutes(5);

  /// The item under which a failure of the whole step is recorded.
  static final String STEP = "";

  public boolean keepsFailing() {
    return failingFor != null && failingFor.compareTo(ALERT_AFTER) >= 0;
  }

  /// Describes a failure in one line.
  public static String reason(Throwable failure) {
    return failure instanceof ProblemException known
        ? known.problem().message()
        : failure.toString();
  }

  /// Returns the exception whose stack trace belongs in the log. It is null for a problem that its
  /// message explains, such as an outage of the store.
  public static @Nullable Throwable trace(Throwable failure) {
    return switch (failure) {
      case ProblemException known when known.problem().kind() == Problem.Kind.UNAVAILABLE -> null;
      case ProblemException known -> known.getCause();
      default -> failure;
    };
  }

  /// Collects the results of one task's runs. Thread-safe.
  static final class Recorder {

    private static final int FAILING_MAX = 100;

    /// An item that has been neither retried nor cleared for this long no longer exists.
    private static final Duration ITEM_AGE_MAX = Duration.ofMinutes(2);

    private record Streak(Instant first, Instant last, String error) {}

    private final InstantSource clock;
    private final InstantSource timer;
    private final Map<String, Streak> failing = new HashMap<>();
    private boolean busy;
    private long steps;
    private long items;
    private long failures;
    private @Nullable Instant lastSuccess;
    private @Nullable Instant lastFailure;
    private @Nullable String lastError;

    Recorder(InstantSource clock) {
      this.clock = clock;
      this.timer = SteadyClock.timer(clock);
    }

    synchronized void succeeded(boolean more) {
      busy = more;
      steps++;
      lastSuccess = clock.instant();
      cleared(STEP);
      if (!failing.isEmpty()) {
        Instant oldest = timer.instant().minus(ITEM_AGE_MAX);
        failing.values().removeIf(streak -> streak.last().isBefore(oldest));
      }
    }

    synchronized void processed(int count) {
      items += count;
    }

    synchronized void cleared(String item) {
      failing.remove(item);
    }

    synchronized void failed(String item, Throwable failure) {
      Instant now = timer.instant();
      String error = (item.equals(STEP) ? "" : item + ": ") + reason(failure);
      failures++;
      lastFailure = clock.instant();
      lastError = error;
      Streak old = failing.get(item);
      if (old != null || item.equals(STEP) || failing.size() < FAILING_MAX) {
        failing.put(item, new Streak(old == null ? now : old.first(), now, error));
      }
    }

    synchronized TaskStatus status(String name) {
      Streak oldest =
          failing.values().stream().min(Comparator.comparing(Streak::first)).orElse(null);
      return new TaskStatus(
          name,
          busy,
          steps,
          items,
          failures,
          lastSuccess,
          lastFailure,
          oldest == null ? lastError : oldest.error(),
          oldest == null ? null : Duration.between(oldest.first(), oldest.last()));
    }
  }
}
