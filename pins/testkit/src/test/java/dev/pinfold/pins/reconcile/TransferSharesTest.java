package dev.pinfold.pins.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.reconcile.TransferShares.Share;
import dev.pinfold.pins.testkit.MemoryRegistry;
import dev.pinfold.pins.testkit.SettableClock;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Servers divide a peer's transfer window.
class TransferSharesTest {
  private static final Share LIMIT = new Share(8, 4_000);
  private static final Share SMALL = new Share(1, 10);

  private final SettableClock clock = new SettableClock(Instant.parse("2030-01-01T00:00:00Z"));
  private final Registry registry = new MemoryRegistry();
  private final PinStore store =
      (PinStore)
          Proxy.newProxyInstance(
              PinStore.class.getClassLoader(), new Class<?>[] {PinStore.class}, (_, _, _) -> true);

  private TransferShares start(String name) {
    Ranges ranges = new Ranges(store, registry, clock);
    ranges.setName(name);
    ranges.step();
    return new TransferShares(registry, ranges);
  }

  @ParameterizedTest
  @ValueSource(longs = {3_000, 4_000, 9_000})
  void claim_largeCopyBesideSmallOnes_getsItsTurn(long size) {
    TransferShares busy = start("busy");
    TransferShares waiting = start("waiting");
    clock.advance(Duration.ofSeconds(3));
    busy.ranges().step();
    Share large = new Share(1, size);
    assertEquals(LIMIT, busy.claim("to p", LIMIT, Share.NONE, SMALL));
    assertEquals(Share.NONE, waiting.claim("to p", LIMIT, Share.NONE, large));

    Share left = busy.claim("to p", LIMIT, Share.NONE, SMALL);

    assertTrue(waiting.claim("to p", LIMIT, Share.NONE, large).covers(large));
    assertTrue(left.bytes() <= Math.max(0, LIMIT.bytes() - size));
    waiting.release("to p");
    assertEquals(LIMIT, busy.claim("to p", LIMIT, Share.NONE, SMALL));
  }
}
