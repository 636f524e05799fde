package dev.pinfold.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MemoryPoolTest {

  private static final Duration LONG = Duration.ofMinutes(5);

  private final MemoryPool pool = new MemoryPool(1600);

  @Test
  void eachClientLeavesAQuarterOfWhatWasFree() {
    assertFalse(pool.tryReserve("a", 1201));
    assertTrue(pool.tryReserve("a", 1200));
    assertFalse(pool.tryReserve("a", 1));
    assertFalse(pool.tryReserve("b", 301));
    assertTrue(pool.tryReserve("b", 300));
    assertFalse(pool.tryReserve("c", Long.MAX_VALUE));
    assertEquals(1500, pool.reserved());
  }

  @Test
  void aWaitingClientDelaysNobodyAndIsServedAfterARelease() throws Exception {
    assertTrue(pool.tryReserve("a", 1200));
    FutureTask<Boolean> waiting = new FutureTask<>(() -> pool.tryReserve("a", 600, LONG));
    Thread thread = Thread.ofPlatform().start(waiting);
    while (thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.sleep(1);
    }
    assertTrue(pool.tryReserve("b", 100, LONG));

    pool.release("a", 1200);

    assertTrue(waiting.get(1, TimeUnit.MINUTES));
    assertEquals(700, pool.reserved());
  }

  @Test
  void aFailedWaitReservesNothing() {
    assertFalse(pool.tryReserve("a", 1201, LONG));
    pool.charge("a", 1500);
    assertFalse(pool.tryReserve("a", 1, Duration.ofMillis(1)));
    Thread.currentThread().interrupt();
    assertFalse(pool.tryReserve("a", 1, LONG));
    assertTrue(Thread.interrupted());

    pool.release("a", 1500);

    assertEquals(0, pool.reserved());
  }
}
