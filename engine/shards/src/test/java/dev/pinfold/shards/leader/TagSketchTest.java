package dev.pinfold.shards.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TagSketchTest {
  private final AtomicLong nanos = new AtomicLong();
  private final TagSketch sketch = new TagSketch(nanos::get);

  private void add(int from, int to) {
    for (int user = from; user < to; user++) {
      sketch.add("{user:" + user + "}");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 10, 1_000, 10_000, 100_000})
  void estimate_ofRepeatedTags_isWithinFivePercent(int users) {
    add(0, users);
    add(0, users / 2);
    assertEquals(users, (double) sketch.estimate(), users * 0.05);
  }

  @Test
  void estimate_afterADay_forgetsInactiveTags() {
    add(0, 10);
    nanos.set(Duration.ofHours(24).toNanos());
    add(7, 12);
    assertEquals(12, sketch.estimate());
    nanos.set(Duration.ofHours(28).toNanos());
    assertEquals(5, sketch.estimate());
    nanos.set(Duration.ofDays(30).toNanos());
    assertEquals(0, sketch.estimate());
  }
}
