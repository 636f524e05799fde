package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.base.access.Network;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the selection alone. Nothing here opens a connection or looks up a name.
final class OriginsTest {

  private static final String PUBLIC = "/ip4/11.0.0.7/tcp/4001/p2p/a";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/ip4/127.0.0.1/tcp/4001/p2p/a",
        "/ip4/127.9.9.9/udp/4001/quic-v1/p2p/a",
        "/ip4/0.0.0.0/tcp/4001/p2p/a",
        "/ip4/169.254.1.1/tcp/4001/p2p/a",
        "/ip4/224.0.0.1/udp/4001/quic-v1/p2p/a",
        "/ip4/300.0.0.1/tcp/4001/p2p/a",
        "/ip6/::1/tcp/4001/p2p/a",
        "/ip6/::/tcp/4001/p2p/a",
        "/ip6/::ffff:127.0.0.1/tcp/4001/p2p/a",
        "/ip6zone/eth0/ip6/fe80::1/tcp/4001/p2p/a",
        "/dns4/localhost/tcp/4001/p2p/a",
        "/dns/x.LocalHost/tcp/4001/p2p/a",
        "/unix/run/a",
        "/ip4",
        "nonsense",
        ""
      })
  void whatLeadsBackToThisMachineIsNeverDialled(String address) {
    assertEquals(List.of(), Origins.byPeer(List.of(address), 9));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/ip4/10.1.2.3/tcp/4001/p2p/a",
        "/ip4/172.16.0.1/tcp/4001/p2p/a",
        "/ip4/192.168.1.7/tcp/4001/p2p/a",
        "/ip4/100.64.0.1/tcp/4001/p2p/a",
        "/ip6/fd00::1/tcp/4001/p2p/a"
      })
  void privateAddressIsForAPeerWithoutAPublicOne(String address) {
    assertEquals(List.of(List.of(address)), Origins.byPeer(List.of(address), 9));
    assertEquals(List.of(List.of(PUBLIC)), Origins.byPeer(List.of(address, PUBLIC), 9));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/ip4/100.128.0.1/tcp/4001/p2p/a",
        "/ip4/172.32.0.1/tcp/4001/p2p/a",
        "/ip6/2600::1/udp/4001/quic-v1/p2p/a",
        "/dnsaddr/ipfs.example.org",
        "/ip4/11.0.0.9/tcp/4001/p2p/relay/p2p-circuit/p2p/a",
        "/p2p/a"
      })
  void anyOtherAddressIsPublic(String address) {
    assertEquals(
        List.of(address),
        Origins.byPeer(List.of("/ip4/10.1.2.3/tcp/4001/p2p/b", address), 9).getLast());
  }

  @Test
  void resolve_nameWithSeveralAddresses_givesOnlyTheAllowedOnesAsLiterals() throws Exception {
    AddressPolicy policy =
        new AddressPolicy(List.of(Network.parse("10.1.0.0/16"), Network.parse("fd01::/16")));
    Origins.Resolver records =
        _ ->
            Stream.of("127.0.0.1", "10.2.0.1", "10.1.0.1", "fd00::1", "fd01::1")
                .map(InetAddress::ofLiteral)
                .toArray(InetAddress[]::new);

    assertEquals(
        List.of("/ip4/10.1.0.1/tcp/1/p2p/a", "/ip6/fd01:0:0:0:0:0:0:1/tcp/1/p2p/a"),
        Origins.resolve("/dns/ipfs.example/tcp/1/p2p/a", policy, records));
    assertEquals(
        List.of("/ip4/10.1.0.1/tcp/443/tls/sni/ipfs.example/ws/p2p/a"),
        Origins.resolve("/dns4/ipfs.example/tcp/443/wss/p2p/a", policy, records));
    assertEquals(
        List.of(), Origins.resolve("/dns/ipfs.example/tcp/1/p2p/a", AddressPolicy.PUBLIC, records));
  }

  @Test
  void addressesAreGroupedByPeerAndNotOnlyTheFirstOnesCount() {
    List<String> origins = new ArrayList<>();
    for (int port = 1; port <= 12; port++) {
      origins.add("/ip4/127.0.0.1/tcp/" + port + "/p2p/a");
      origins.add("/ip4/192.168.0.1/tcp/" + port + "/p2p/a");
    }
    origins.add("/ip4/11.0.0.1/tcp/1/p2p/a");
    origins.add("/ip4/11.0.0.2/tcp/1/ipfs/b");
    origins.add("/ip4/11.0.0.1/tcp/2/p2p/a");
    origins.add("/ip4/11.0.0.3/tcp/1/p2p/c");
    assertEquals(
        List.of(
            List.of("/ip4/11.0.0.1/tcp/1/p2p/a", "/ip4/11.0.0.1/tcp/2/p2p/a"),
            List.of("/ip4/11.0.0.2/tcp/1/ipfs/b")),
        Origins.byPeer(origins, 2));
  }
}
