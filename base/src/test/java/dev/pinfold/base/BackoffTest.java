package dev.pinfold.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {

  private static final Duration FIRST = Duration.ofMillis(100);
  private static final Duration MAX = Duration.ofSeconds(1);

  private static List<Long> millis(Supplier<Duration> delays, int count) {
    return Stream.generate(delays).limit(count).map(Duration::toMillis).toList();
  }

  private static LongSummaryStatistics range(Supplier<Duration> delays) {
    return millis(delays, 10_000).stream().mapToLong(Long::longValue).summaryStatistics();
  }

  @Test
  void doublesUpToTheMaximumAndStartsAgainAfterAReset() {
    Backoff backoff = new Backoff(FIRST, MAX);
    assertEquals(List.of(100L, 200L, 400L, 800L, 1_000L, 1_000L), millis(backoff::next, 6));
    assertEquals(1_000, range(backoff::next).getMin());
    backoff.reset();
    assertEquals(List.of(100L, 200L), millis(backoff::next, 2));
    assertEquals(MAX, backoff.around(MAX));
  }

  @Test
  void delayNeitherOverflowsNorExceedsTheMaximum() {
    Duration forever = Duration.ofSeconds(Long.MAX_VALUE);
    assertEquals(forever, Backoff.delay(MAX, forever, Integer.MAX_VALUE));
    assertEquals(FIRST, Backoff.delay(MAX, FIRST, 0));
    assertEquals(FIRST, Backoff.delay(FIRST, MAX, -1));
    assertEquals(Duration.ZERO, Backoff.delay(Duration.ZERO, MAX, Integer.MAX_VALUE));
  }

  @Test
  void jitterCoversTheUpperHalfOfTheDelay() {
    LongSummaryStatistics range = range(new Backoff(MAX, MAX, new SplittableRandom(1))::next);
    assertEquals(500, range.getMin());
    assertEquals(999, range.getMax());
  }

  @Test
  void jitteredDelaysDoubleAndDependOnlyOnTheSeed() {
    List<Long> delays = millis(new Backoff(FIRST, MAX, new SplittableRandom(7))::next, 4);
    for (int i = 0; i < delays.size(); i++) {
      assertTrue(delays.get(i) >= 50L << i && delays.get(i) <= 100L << i, delays::toString);
    }
    assertEquals(delays, millis(new Backoff(FIRST, MAX, new SplittableRandom(7))::next, 4));
    assertNotEquals(delays, millis(new Backoff(FIRST, MAX, new SplittableRandom(8))::next, 4));
  }

  @Test
  void anIntervalVariesByATenth() {
    Backoff backoff = new Backoff(FIRST, MAX, new SplittableRandom(1));
    LongSummaryStatistics range = range(() -> backoff.around(MAX));
    assertEquals(900, range.getMin());
    assertEquals(1_099, range.getMax());
  }
}
