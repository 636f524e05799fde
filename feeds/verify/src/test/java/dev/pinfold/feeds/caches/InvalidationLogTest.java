package dev.pinfold.feeds.caches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class InvalidationLogTest {
  private final AtomicLong nanos = new AtomicLong();
  private final InvalidationLog news = new InvalidationLog(nanos::get);

  @BeforeEach
  void hearBoth() {
    news.expect(Set.of("a", "b"));
    news.hear(10, "a", 1, List.of());
    news.hear(20, "b", 1, List.of());
    assertEquals(0, news.silent());
  }

  @Test
  void aValueThatWasBeingReadWhileItChangedDoesNotHold() {
    long begun = news.now();
    news.hear(30, "b", 2, List.of("x"));
    assertFalse(news.holds(begun, "x"));
    assertTrue(news.holds(begun, "y"));
    assertTrue(news.holds(news.now(), "x"));
  }

  @Test
  void aLostMessageEndsAll() {
    news.hear(30, "b", 3, List.of());
    assertFalse(news.holds(20, "y"));
  }

  @Test
  void aServerThatFellSilentMayHaveChangedAnything() {
    for (int beat = 2; beat < 4; beat++) {
      nanos.addAndGet(400_000_000);
      news.hear(20 + beat, "a", beat, List.of());
    }
    assertEquals(1, news.silent());
    news.expect(Set.of("a"));
    assertEquals(0, news.silent());
    assertFalse(news.holds(23, "y"));
  }
}
