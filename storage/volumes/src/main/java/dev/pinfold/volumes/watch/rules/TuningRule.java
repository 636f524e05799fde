package dev.pinfold.volumes.watch.rules;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// A rule that proposes a property change, with the goal by which its effect is judged.
///
/// @param name a stable name
/// @param priority the evaluation order, lowest first
/// @param property the property to change
/// @param present the current values for which the rule applies; empty for any
/// @param conditions the conditions, all of which must be true; an unknown metric counts as false
/// @param value the proposed value
/// @param effect whether the change applies immediately or only to new writes
/// @param goal the metric that should improve
/// @param why the rationale, without final punctuation
public record TuningRule(
    String name,
    int priority,
    String property,
    Set<String> present,
    List<Condition> conditions,
    Value value,
    Effect effect,
    Goal goal,
    String why) {

  /// Properties that are never tuned. For example, `sync` can lose acknowledged writes, `dedup` is
  /// irreversible and useless for unique records, and `logbias` has reportedly lost synced data.
  private static final Set<String> NEVER = Set.of("sync", "dedup", "logbias", "checksum", "copies");

  private static final Set<String> NEW_WRITES_ONLY =
      Set.of("recordsize", "compression", "special_small_blocks");

  /// Bounds of a figure.
  ///
  /// @param metric what is looked at
  /// @param from at least
  /// @param to at most
  public record Condition(Metric metric, double from, double to) {

    public static Condition atLeast(Metric metric, double bound) {
      return new Condition(metric, bound, Double.POSITIVE_INFINITY);
    }

    public static Condition atMost(Metric metric, double bound) {
      return new Condition(metric, Double.NEGATIVE_INFINITY, bound);
    }

    /// Whether what is known is within the bounds.
    public boolean holds(Map<Metric, Double> known) {
      Double value = known.get(metric);
      return value != null && value >= from && value <= to;
    }
  }

  /// What a property would be.
  public sealed interface Value {

    /// Always the same.
    record Fixed(String text) implements Value {}

    /// The power of two that holds a read, within bounds.
    record ReadSize(long min, long max) implements Value {}
  }

  /// On what a change acts.
  public enum Effect {
    /// From then on, on all.
    AT_ONCE,
    /// On blocks that are written from then on: what is there stays as it is until it is written
    /// again, such as by moving the shard to a tier.
    NEW_WRITES
  }

  /// A figure that should become better.
  ///
  /// @param metric which
  /// @param isSmaller whether smaller is better
  /// @param share by how much at least, as a part of what it was
  public record Goal(Metric metric, boolean isSmaller, double share) {

    /// Whether it became better.
    public boolean isMet(double before, double after) {
      return isSmaller ? after <= before * (1 - share) : after >= before * (1 + share);
    }
  }

  /// @throws IllegalArgumentException for a property that is never proposed
  public TuningRule {
    if (NEVER.contains(property)) {
      throw new IllegalArgumentException("a tuning rule must not change " + property);
    }
    present = Set.copyOf(present);
    conditions = List.copyOf(conditions);
  }

  /// On what a change of a property acts.
  public static Effect effectOf(String property) {
    return NEW_WRITES_ONLY.contains(property) ? Effect.NEW_WRITES : Effect.AT_ONCE;
  }

  /// Returns the built-in rules, which the volumes file can override.
  public static List<TuningRule> defaults() {
    return List.of(
        new TuningRule(
            "record_too_large",
            10,
            "recordsize",
            Set.of(),
            List.of(
                Condition.atLeast(Metric.READS, 20),
                Condition.atLeast(Metric.RECORD_TO_READ, 4),
                Condition.atMost(Metric.ARC_HITS, 0.95),
                Condition.atLeast(Metric.DISK_READ_AMPLIFICATION, 2)),
            new Value.ReadSize(16 << 10, 128 << 10),
            Effect.NEW_WRITES,
            new Goal(Metric.DISK_READ_AMPLIFICATION, true, 0.2),
            "every cache miss reads a whole record from the devices"),
        new TuningRule(
            "cache_metadata_only",
            20,
            "primarycache",
            Set.of("metadata", "none"),
            List.of(
                Condition.atLeast(Metric.READS, 20),
                Condition.atLeast(Metric.DISK_READ_AMPLIFICATION, 0.8)),
            new Value.Fixed("all"),
            Effect.AT_ONCE,
            new Goal(Metric.DISK_READ_AMPLIFICATION, true, 0.2),
            "ZFS does not cache this dataset's data, and the application's cache does not compensate"),
        new TuningRule(
            "not_compressed",
            30,
            "compression",
            Set.of("off"),
            List.of(Condition.atLeast(Metric.RECORD_BYTES, 8 << 10)),
            new Value.Fixed("lz4"),
            Effect.NEW_WRITES,
            new Goal(Metric.COMPRESS_RATIO_NEW, false, 0.05),
            "lz4 is very cheap, and skips incompressible data quickly"),
        new TuningRule(
            "compress_more",
            40,
            "compression",
            Set.of("on", "lz4"),
            List.of(
                Condition.atLeast(Metric.COMPRESS_RATIO, 1.3),
                Condition.atMost(Metric.READS, 1),
                Condition.atMost(Metric.WRITES, 10)),
            new Value.Fixed("zstd"),
            Effect.NEW_WRITES,
            new Goal(Metric.COMPRESS_RATIO_NEW, false, 0.1),
            "the dataset is rarely accessed, and already compresses well with lz4"),
        new TuningRule(
            "access_times",
            50,
            "atime",
            Set.of("on"),
            List.of(Condition.atLeast(Metric.READS, 1)),
            new Value.Fixed("off"),
            Effect.AT_ONCE,
            new Goal(Metric.DISK_WRITES_PER_READ, true, 0),
            "every file read writes an access time, which Pinfold does not use"));
  }
}
