package dev.pinfold.pins.space;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Records the fleet's used space hourly for a week, and derives its growth. Thread-safe.
record GrowthHistory(Registry registry, Clock clock) {
  private static final String ID = "growth";
  private static final int HOURS_KEPT = 7 * 24;
  private static final int SAMPLES_MIN = 3;

  private record Sample(long hour, long bytes) {}

  private record Samples(List<Sample> samples) {}

  private static final RecordTable<Samples> TABLE =
      RecordTable.of(RecordKind.FLEET_SPACE, Samples.class);

  /// Records a sample, unless this hour has one.
  void record(long usedBytes) {
    SortedMap<Long, Long> samples = samples();
    if (samples.putIfAbsent(hour(), usedBytes) == null) {
      List<Sample> list = new ArrayList<>();
      samples.forEach((hour, bytes) -> list.add(new Sample(hour, bytes)));
      TABLE.put(registry, ID, new Samples(list));
    }
  }

  /// Returns the growth per day, or null if there are too few samples. It is the median slope of
  /// all pairs of samples, so a few outliers have no effect.
  @Nullable Long bytesPerDay() {
    SortedMap<Long, Long> samples = samples();
    if (samples.size() < SAMPLES_MIN) {
      return null;
    }
    double[] slopes =
        samples.entrySet().stream()
            .flatMapToDouble(
                to ->
                    samples.headMap(to.getKey()).entrySet().stream()
                        .mapToDouble(
                            from ->
                                24.0
                                    * (to.getValue() - from.getValue())
                                    / (to.getKey() - from.getKey())))
            .sorted()
            .toArray();
    return Math.round(slopes[slopes.length / 2]);
  }

  private long hour() {
    return Duration.ofMillis(clock.millis()).toHours();
  }

  private SortedMap<Long, Long> samples() {
    SortedMap<Long, Long> samples = new TreeMap<>();
    TABLE.getOrDefault(registry, ID).samples.forEach(each -> samples.put(each.hour, each.bytes));
    long now = hour();
    return new TreeMap<>(samples.subMap(now - HOURS_KEPT, now + 1));
  }
}
