package dev.pinfold.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class GatewayConfigTest {

  @Test
  void read_listenAddress_enablesThePinnedMode() {
    assertFalse(ConfigAssertions.DEFAULTS.gateway().endpoint().enabled());
    GatewayConfig gateway =
        ConfigAssertions.parse("gateway: {listen: '0.0.0.0:8081', plaintext: true, cache-size: 0}")
            .gateway();
    assertTrue(gateway.endpoint().enabled());
    assertEquals(GatewayConfig.Mode.PINNED, gateway.mode());
    assertEquals(0, gateway.cacheBytes());
  }

  @Test
  void read_portOfAnApi_isRejected() {
    String mistakes = ConfigAssertions.mistakes("gateway: {listen: '127.0.0.1:9094'}").toString();
    assertTrue(mistakes.contains("already used by cluster.listen"), mistakes);
  }
}
