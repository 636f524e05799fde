package dev.pinfold.pins.reconcile;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.pins.reconcile.Reconciler.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PacerTest {

  private long now;
  private long requestNanos;
  private final Pacer pacer = new Pacer(() -> requestNanos, 0);

  @ParameterizedTest
  @CsvSource({
    "COPIED, false, 2, 0, 6",
    "COPIED, false, 2, 250, 46",
    "COPIED, true, 2, 250, 26",
    "COPIED, true, 2, 9000, 86",
    "COPIED, false, 900, 9000, 350",
    "SCANNED, false, 2, 9000, 18",
    "BUSY, true, 2, 9000, 0"
  })
  void rest_clientsWrite_growsWithTheirLoadUpToALimit(
      Step step, boolean repairing, int stepMillis, int requestMillis, long expected) {
    assertEquals(expected, restMillis(step, repairing, stepMillis, requestMillis));
  }

  @Test
  void rest_clientsStop_returnsToItsMinimum() {
    assertEquals(166, restMillis(Step.COPIED, false, 2, 1_000));
    assertEquals(6, restMillis(Step.COPIED, false, 2, 0));
  }

  @Test
  void targetsPerStep_clientsWrite_isLimitedUntilTheyStop() {
    restMillis(Step.COPIED, true, 2, 250);
    assertEquals(6, pacer.targetsPerStep());
    restMillis(Step.COPIED, true, 2, 5);
    assertTrue(pacer.targetsPerStep() >= Sweep.COPIES_PER_STEP);
  }

  /// Simulates one second that ends with a step.
  private long restMillis(Step step, boolean repairing, int stepMillis, int requestMillis) {
    now += SECONDS.toNanos(1);
    requestNanos += MILLISECONDS.toNanos(requestMillis);
    pacer.record(step, repairing, now - MILLISECONDS.toNanos(stepMillis), now);
    long total = 0;
    for (long slice = pacer.takeRest(); slice > 0; slice = pacer.takeRest()) {
      assertTrue(slice <= MILLISECONDS.toNanos(50), "other tasks run between the slices");
      total += slice;
    }
    return NANOSECONDS.toMillis(total);
  }
}
