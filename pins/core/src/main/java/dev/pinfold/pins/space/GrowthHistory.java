package dev.pinfold.pins.space;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Clock;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Records the fleet's used space hourly for a week, and derives its growth. Thread-safe.
record GrowthHistory(Registry registry, Clock clock) {
  private static final String ID = "growth";
  private static final int HOURS_KEPT = 7 * 24;
  private static final int SAMPLES_MIN = 3;

  /// Records a sample, unless this hour has one.
  void record(long usedBytes) {
    SortedMap<Long, Long> samples = samples();
    if (samples.putIfAbsent(hour(), usedBytes) == null) {
      ObjectNode json = JsonNodeFactory.instance.objectNode();
      ArrayNode list = json.putArray("samples");
      samples.forEach((hour, bytes) -> list.addObject().put("hour", hour).put("bytes", bytes));
      RecordKind.FLEET_SPACE.put(registry, ID, RecordJson.write(json));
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
    byte[] record = RecordKind.FLEET_SPACE.get(registry, ID);
    if (record != null) {
      RecordJson.read(record)
          .path("samples")
          .forEach(each -> samples.put(each.path("hour").asLong(), each.path("bytes").asLong()));
    }
    long now = hour();
    return new TreeMap<>(samples.subMap(now - HOURS_KEPT, now + 1));
  }
}
