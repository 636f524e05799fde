package dev.pinfold.pins.quotas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.testkit.MemoryRegistry;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class QuotaLocksTest {

  private static final SortedSet<Integer> OWNERS = new TreeSet<>(List.of(7));

  @Test
  void holding_afterLostRelease_doesNotWaitForOwnTicket() {
    Registry stored = new MemoryRegistry();
    AtomicInteger polls = new AtomicInteger();
    QuotaLocks locks =
        new QuotaLocks(
            (Registry)
                Proxy.newProxyInstance(
                    Registry.class.getClassLoader(),
                    new Class<?>[] {Registry.class},
                    (_, method, arguments) -> {
                      polls.addAndGet(method.getName().equals("get") ? 1 : 0);
                      return method.invoke(stored, arguments);
                    }));
    byte[] held = locks.holding(OWNERS, () -> RecordKind.QUOTA_LOCKS.get(stored, "7"));
    assertNotNull(held);
    RecordKind.QUOTA_LOCKS.put(stored, "7", held);

    assertEquals(0, locks.holding(OWNERS, polls::get));
  }
}
