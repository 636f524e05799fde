package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.allocation.AwaitedPeers;
import dev.pinfold.pins.allocation.Candidates.Absence;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class AwaitedPeersTest {
  private final Registry registry = new MemoryRegistry();

  @Test
  void takeReturned_outdatedServerTookTheRecord_reportsTheRealReturn() {
    AtomicBoolean returned = new AtomicBoolean();
    AwaitedPeers informed = new AwaitedPeers(registry, _ -> returned.get());
    AwaitedPeers outdated = new AwaitedPeers(registry, _ -> true);
    informed.miss(List.of(new Absence("cordoned", false, 0)));
    informed.store();
    assertTrue(outdated.takeReturned());

    assertFalse(informed.takeReturned());
    returned.set(true);

    assertTrue(informed.takeReturned());
    assertFalse(informed.takeReturned());
  }
}
