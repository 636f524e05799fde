package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.pins.hosts.PeerGateways;
import dev.pinfold.pins.hosts.PeerGateways.Report;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerGatewaysTest {
  private static final List<String> LISTEN = List.of("/ip4/127.0.0.1/tcp/8080");
  private static final String SOURCE = "127.0.0.1";

  private final PeerGateways gateways = new PeerGateways(new MemoryRegistry());

  private Report storedAfter(Report report) {
    gateways.report("a", new Report(LISTEN, SOURCE, false, null));
    gateways.report("a", report);
    return gateways.of("a").report();
  }

  @Test
  void reportFromBeforeTheUpgradeStaysUntilTheAddressOrTheAgentChanges() {
    assertEquals(
        new Report(LISTEN, SOURCE, true, null),
        storedAfter(new Report(LISTEN, SOURCE, true, false)));

    for (Report changed :
        List.of(
            new Report(List.of("/ip4/127.0.0.1/tcp/8081"), SOURCE, false, false),
            new Report(LISTEN, "192.0.2.7", false, false),
            new Report(LISTEN, SOURCE, false, true))) {
      assertEquals(changed, storedAfter(changed));
    }
  }
}
