package dev.pinfold.pins.background;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.pins.background.Pacer.Work;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PacerTest {

  private long now;
  private long requestNanos;
  private final Pacer pacer = new Pacer(() -> requestNanos, 0);

  @ParameterizedTest
  @CsvSource({
    "MOVE, 2, 0, 6",
    "MOVE, 2, 250, 46",
    "REPAIR, 2, 250, 26",
    "REPAIR, 2, 9000, 86",
    "MOVE, 900, 9000, 350",
    "SCAN, 2, 9000, 18",
    "URGENT, 2, 9000, 0"
  })
  void rest_clientsWrite_growsWithTheirLoadUpToALimit(
      Work work, int stepMillis, int requestMillis, long expected) {
    assertEquals(expected, restMillis(work, stepMillis, requestMillis));
  }

  @Test
  void rest_clientsStop_returnsToItsMinimum() {
    assertEquals(166, restMillis(Work.MOVE, 2, 1_000));
    assertEquals(6, restMillis(Work.MOVE, 2, 0));
  }

  @Test
  void targetsPerStep_clientsWrite_isLimitedUntilTheyStop() {
    restMillis(Work.REPAIR, 2, 250);
    assertEquals(6, pacer.targetsPerStep());
    restMillis(Work.REPAIR, 2, 5);
    assertEquals(Integer.MAX_VALUE, pacer.targetsPerStep());
  }

  /// Simulates one second that ends with a step.
  private long restMillis(Work work, int stepMillis, int requestMillis) {
    now += SECONDS.toNanos(1);
    requestNanos += MILLISECONDS.toNanos(requestMillis);
    return pacer.restAfter(work, now - MILLISECONDS.toNanos(stepMillis), now).toMillis();
  }
}
