package dev.pinfold.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MemoryPoolTest {

  private static final Duration LONG = Duration.ofMinutes(5);

  private final MemoryPool pool = new MemoryPool(1600);

  @Test
  void eachClientLeavesAQuarterOfWhatWasFree() {
    assertThat(pool.tryReserve("a", 1201)).isFalse();
    assertThat(pool.tryReserve("a", 1200)).isTrue();
    assertThat(pool.tryReserve("a", 1)).isFalse();
    assertThat(pool.tryReserve("b", 301)).isFalse();
    assertThat(pool.tryReserve("b", 300)).isTrue();
    assertThat(pool.tryReserve("c", Long.MAX_VALUE)).isFalse();
    assertThat(pool.reserved()).isEqualTo(1500);
  }

  @Test
  void aWaitingClientDelaysNobodyAndIsServedAfterARelease() throws Exception {
    assertThat(pool.tryReserve("a", 1200)).isTrue();
    FutureTask<Boolean> waiting = new FutureTask<>(() -> pool.tryReserve("a", 600, LONG));
    Thread thread = Thread.ofPlatform().start(waiting);
    while (thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.yield();
    }
    assertThat(pool.tryReserve("b", 100, LONG)).isTrue();

    pool.release("a", 1200);

    assertThat(waiting.get(1, TimeUnit.MINUTES)).isTrue();
    assertThat(pool.reserved()).isEqualTo(700);
  }

  @Test
  void aFailedWaitReservesNothing() {
    assertThat(pool.tryReserve("a", 1201, LONG)).isFalse();
    pool.charge("a", 1500);
    assertThat(pool.tryReserve("a", 1, Duration.ofMillis(1))).isFalse();
    Thread.currentThread().interrupt();
    assertThat(pool.tryReserve("a", 1, LONG)).isFalse();
    assertThat(Thread.interrupted()).isTrue();

    pool.release("a", 1500);

    assertThat(pool.reserved()).isZero();
  }
}
