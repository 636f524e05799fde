package dev.pinfold.gateway.holders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.pins.hosts.PeerGateways;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rule opens no connection. Here the server is 192.0.2.1, and another member is 192.0.2.2.
class AddressRuleTest {

  private static AddressRule.Verdict judge(
      boolean automatic, String listen, String source, String... swarm) {
    return new AddressRule(
            automatic,
            InetAddress.ofLiteral("192.0.2.1")::equals,
            InetAddress.ofLiteral("192.0.2.2")::equals)
        .judge(
            new PeerGateways.Report(List.of(listen.split(" ", -1)), source, true, true),
            List.of(swarm));
  }

  @ParameterizedTest
  @CsvSource({
    "/ip4/192.0.2.7/tcp/80, 192.0.2.7, http://192.0.2.7:80",
    "/ip4/0.0.0.0/tcp/80, 192.0.2.7, http://192.0.2.7:80",
    "/ip6/::/tcp/80/http, [2001:db8::7], http://[2001:db8:0:0:0:0:0:7]:80",
    "/ip4/127.0.0.1/tcp/80, [::1], http://127.0.0.1:80",
    "/ip4/127.0.0.1/tcp/80, 192.0.2.1, http://127.0.0.1:80",
    "/ip4/127.0.0.1/tcp/80 /ip4/192.0.2.2/tcp/80, 127.0.0.1, http://192.0.2.2:80",
    "/ip4/192.0.2.8/tcp/80 /ip4/192.0.2.7/tcp/81, 192.0.2.7, http://192.0.2.7:81"
  })
  void addressOnTheAgentsMachineIsAcceptedUnlessProxiedOrTurnedOff(
      String listen, String source, URI url) {
    assertEquals(new AddressRule.Verdict(url, ""), judge(true, listen, source));
    assertFalse(judge(true, listen, "").isAccepted());
    assertFalse(judge(false, listen, source).isAccepted());
  }

  @ParameterizedTest
  @CsvSource({
    "/ip4/192.0.2.8/tcp/80, 192.0.2.7",
    "/ip4/192.0.2.8/tcp/80, 127.0.0.1",
    "/ip4/192.0.2.1/tcp/80, 192.0.2.7",
    "/ip4/192.0.2.2/tcp/80, 192.0.2.7",
    "/ip4/127.0.0.1/tcp/80, 192.0.2.7",
    "/ip4/127.0.0.1/tcp/80, 192.0.2.2",
    "/ip6/::ffff:127.0.0.1/tcp/80, 192.0.2.7",
    "/dns4/host.invalid/tcp/80, 127.0.0.1",
    "/ip4/abc/tcp/80, 127.0.0.1",
    "/ip4/192.0.2.7/tcp/0, 192.0.2.7",
    "/ip4/192.0.2.7/tcp/65536, 192.0.2.7"
  })
  void otherAddressIsNotAccepted(String listen, String source) {
    assertFalse(judge(true, listen, source).isAccepted());
  }

  @Test
  void wildcardBecomesTheMembersAddressOnlyForAnAgentOnLoopback() {
    String[] swarm = {"/ip4/192.0.2.100/tcp/4001", "/ip4/192.0.2.2/tcp/4001"};
    assertEquals(
        URI.create("http://192.0.2.2:80"),
        judge(true, "/ip4/0.0.0.0/tcp/80", "127.0.0.1", swarm).url());
    assertEquals(
        URI.create("http://192.0.2.7:80"),
        judge(true, "/ip4/0.0.0.0/tcp/80", "192.0.2.7", swarm).url());
  }
}
