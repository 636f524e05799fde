package dev.pinfold.volumes.watch.alert;

import dev.pinfold.volumes.tool.FailureType;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An alerting rule: a threshold, how long it must be breached, and a separate recovery threshold.
/// The gap between the two thresholds prevents flapping.
///
/// @param name a stable name, which silences refer to
/// @param measure the measurement to evaluate
/// @param comparison which side of the threshold is a breach
/// @param threshold the value, inclusive, at which a breach starts
/// @param resolve the value past which the alert resolves: the threshold, or on its healthy side
/// @param lasting how long the breach must last without interruption
/// @param severity the urgency
/// @param subjects the pools, datasets or replicas that the rule applies to
/// @param channels the channels to notify immediately; empty for all channels without a delay
/// @param failure the failure type that selects a repair, or null if no repair applies
public record AlertRule(
    String name,
    Measure measure,
    Comparison comparison,
    double threshold,
    double resolve,
    Duration lasting,
    Severity severity,
    Pattern subjects,
    List<String> channels,
    @Nullable FailureType failure) {

  private static final double LOW = 0.10;
  private static final double CRITICAL = 0.05;
  private static final long DAY = 86_400;

  /// On which side of a bound is the wrong one.
  public enum Comparison {
    /// Large values are wrong.
    AT_LEAST,
    /// Small values are wrong.
    AT_MOST
  }

  /// @throws IllegalArgumentException if the end lies beyond the beginning
  public AlertRule {
    channels = List.copyOf(channels);
    boolean backwards =
        comparison == Comparison.AT_LEAST ? resolve > threshold : resolve < threshold;
    if (backwards
        || lasting.isNegative()
        || !Double.isFinite(threshold)
        || !Double.isFinite(resolve)) {
      throw new IllegalArgumentException(
          "resolve must be on the healthy side of the threshold, and lasting must not be negative");
    }
  }

  /// Whether it is about that reading.
  public boolean concerns(Reading reading) {
    return reading.measure() == measure && subjects.matches(reading.subject());
  }

  /// Whether a value begins an alert.
  boolean begins(double value) {
    return comparison == Comparison.AT_LEAST ? value >= threshold : value <= threshold;
  }

  /// Whether a value ends one.
  boolean ends(double value) {
    if (begins(value)) {
      return false;
    }
    return comparison == Comparison.AT_LEAST ? value <= resolve : value >= resolve;
  }

  private static AlertRule high(
      String name,
      Measure measure,
      double threshold,
      double resolve,
      Duration lasting,
      Severity severity,
      @Nullable FailureType failure) {
    return new AlertRule(
        name,
        measure,
        Comparison.AT_LEAST,
        threshold,
        resolve,
        lasting,
        severity,
        Pattern.ALL,
        List.of(),
        failure);
  }

  private static AlertRule low(
      String name,
      Measure measure,
      double threshold,
      double resolve,
      Duration lasting,
      Severity severity,
      @Nullable FailureType failure) {
    return new AlertRule(
        name,
        measure,
        Comparison.AT_MOST,
        threshold,
        resolve,
        lasting,
        severity,
        Pattern.ALL,
        List.of(),
        failure);
  }

  /// What is watched unless the operator says otherwise.
  public static List<AlertRule> defaults() {
    Duration now = Duration.ZERO;
    Duration soon = Duration.ofMinutes(5);
    return List.of(
        low("pool_low", Measure.POOL_AVAILABLE, LOW, 0.12, soon, Severity.WARNING, null),
        low(
            "pool_full",
            Measure.POOL_AVAILABLE,
            CRITICAL,
            0.07,
            now,
            Severity.CRITICAL,
            FailureType.POOL_FULL),
        high("pool_degraded", Measure.POOL_HEALTH, 1, 0, now, Severity.WARNING, null),
        high(
            "pool_suspended",
            Measure.POOL_SUSPENDED,
            1,
            0,
            now,
            Severity.CRITICAL,
            FailureType.POOL_SUSPENDED),
        // Errors that a mirror corrected need no repair. An operator decides whether to replace the
        // device.
        high("pool_errors", Measure.POOL_ERRORS, 1, 0, now, Severity.WARNING, null),
        high(
            "files_damaged",
            Measure.DAMAGED_FILES,
            1,
            0,
            now,
            Severity.CRITICAL,
            FailureType.DATASET_CORRUPTED),
        high("scrub_overdue", Measure.SCRUB_AGE, 35 * DAY, 35 * DAY, now, Severity.INFO, null),
        high("fragmented", Measure.FRAGMENTATION, 0.7, 0.6, soon, Severity.INFO, null),
        high(
            "quota_low",
            Measure.QUOTA_USED,
            0.9,
            0.85,
            soon,
            Severity.WARNING,
            FailureType.INSUFFICIENT_SPACE),
        high(
            "replication_lag",
            Measure.REPLICATION_LAG,
            900,
            300,
            now,
            Severity.WARNING,
            FailureType.REPLICATION_FAILED),
        high(
            "performance_degraded",
            Measure.LATENCY,
            4,
            2,
            Duration.ofMinutes(10),
            Severity.WARNING,
            FailureType.PERFORMANCE_DEGRADED),
        low("full_soon", Measure.DAYS_TO_FULL, 7, 9, soon, Severity.WARNING, null),
        high("unmeasured", Measure.UNMEASURED, 1, 0, soon, Severity.WARNING, null));
  }
}
