package dev.pinfold.systems;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class PollTest {
  private final Poll hourly = Poll.every(3_600_000, Duration.ofDays(1));

  @Test
  void until_conditionTrue_checksImmediatelyOnCallingThread() {
    assertSame(Thread.currentThread(), hourly.until("a thread", Thread::currentThread, _ -> true));
  }

  @Test
  void until_conditionThrows_rethrowsUnchanged() {
    for (Exception failure : List.of(new IOException(), new TimeoutException())) {
      assertSame(
          failure,
          assertThrows(
              Exception.class,
              () ->
                  hourly.until(
                      "never",
                      () -> {
                        throw failure;
                      })));
    }
    AssertionError error = new AssertionError();
    assertSame(
        error,
        assertThrows(
            AssertionError.class,
            () ->
                hourly.until(
                    "never",
                    () -> {
                      throw error;
                    })));
  }

  @Test
  void until_interrupted_stopsWaiting() {
    Poll poll = Poll.every(10, Duration.ofMinutes(1));
    assertThrows(
        InterruptedException.class,
        () ->
            poll.until(
                "never",
                () -> {
                  Thread.currentThread().interrupt();
                  return false;
                }));
  }

  @Test
  void until_timeout_reportsLastValue() {
    Poll poll = Poll.every(1, Duration.ofMillis(50));
    assertEquals(
        "timed out waiting: zero; last value: [7]",
        assertThrows(AssertionError.class, () -> poll.until("zero", () -> 7, n -> n == 0))
            .getMessage());
  }
}
