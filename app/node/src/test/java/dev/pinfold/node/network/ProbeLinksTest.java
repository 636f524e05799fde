package dev.pinfold.node.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.NetworkConfig;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.NodeDirectory;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.systems.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests routes and probes on real ports, without servers.
@Tag("members")
class ProbeLinksTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration ELECTION = Duration.ofSeconds(1);

  private final NodeDirectory directory = new NodeDirectory();
  private final Dialer dialer = new Dialer("a", NetworkProbe.SERVICE, null, directory);
  private final List<ClusterPort> ports = new ArrayList<>();

  @AfterEach
  void close() {
    dialer.close();
    ports.forEach(ClusterPort::close);
  }

  private String serve(Consumer<Link> handler) {
    ListenAddress address = new ListenAddress("127.0.0.1", Ports.free());
    ClusterPort port = new ClusterPort(address.socketAddress(), null);
    ports.add(port);
    Runnable _ =
        port.links()
            .add(List.of(NetworkProbe.SERVICE), () -> "", (_, link) -> handler.accept(link));
    port.start();
    return address.toString();
  }

  /// Returns a handler that sends a number, and keeps the link open.
  private static Consumer<Link> greeting(int number) {
    return link -> {
      link.send(new byte[] {(byte) number});
      byte[] _ = link.receive(TIMEOUT);
    };
  }

  private NetworkProbe probe(String name, Map<Role, ListenAddress> addresses) {
    NetworkConfig usual = NodeConfig.read(null, Map.of(), Map.of()).network();
    return new NetworkProbe(
        name,
        new NetworkConfig(addresses, usual.expectations(), usual.alertAfter()),
        directory,
        dialer,
        new BandwidthProbe(ELECTION));
  }

  @Test
  void route_changes_movesOnlyRequestsAndRetiresTheirIdleLinks() {
    String main = serve(greeting(1));
    try (Link before = dialer.open(main, Topic.TENANT, "")) {
      assertEquals(1, before.receive(TIMEOUT)[0]);
      assertTrue(Dialer.isReusable(before));

      directory.route(main, serve(greeting(2)));

      assertFalse(Dialer.isReusable(before));
      try (Link request = dialer.open(main, Topic.TENANT, "");
          Link checkpoint = dialer.open(main, Topic.CHECKPOINT, "")) {
        assertEquals(2, request.receive(TIMEOUT)[0]);
        assertEquals(1, checkpoint.receive(TIMEOUT)[0]);
        directory.route(main, main);
        assertFalse(Dialer.isReusable(request));
      }
    }
  }

  @Test
  void sample_clusterAddressLeadsToAnotherProcessWithTheSameName_fails() {
    ListenAddress other = ListenAddress.parse(serve(probe("b", Map.of())::answer));
    String main = serve(probe("b", Map.of(Role.CLUSTER, other))::answer);

    Map<Role, NetworkProbe.Sample> samples = probe("a", Map.of()).sample("b", main);

    assertNotNull(samples.get(Role.REPLICATION).latency());
    assertNull(samples.get(Role.CLUSTER).latency());
  }

  @Test
  void check_addressInPlaceOfANodeName_isRejected() {
    String address = serve(probe("b", Map.of())::answer);
    directory.add(() -> Map.of("a", address));
    ProblemException rejected =
        assertThrows(ProblemException.class, () -> probe("a", Map.of()).check("a", address, true));
    assertEquals("member_not_found", rejected.problem().code());
  }

  /// Runs a bandwidth test, and returns the sizes of its frames.
  private Set<Integer> frameSizes(Duration election) {
    Set<Integer> sizes = ConcurrentHashMap.newKeySet();
    AtomicLong bytes = new AtomicLong();
    String address =
        serve(
            link -> {
              while (link.isOpen()) {
                link.send(new byte[0]);
                int size = link.receive(TIMEOUT).length;
                sizes.add(size);
                bytes.addAndGet(size);
              }
            });
    try (Link link = dialer.open(address, Topic.PROBE, "")) {
      assertTrue(new BandwidthProbe(election).send(link, Duration.ZERO) > 0);
    }
    assertTrue(bytes.get() <= BandwidthProbe.BYTES_MAX, bytes + " bytes");
    return sizes;
  }

  @Test
  void bandwidthSender_acknowledgementsAreLate_doesNotSpeedUp() {
    assertEquals(Set.of(4 << 10), frameSizes(Duration.ZERO));
    assertTrue(frameSizes(Duration.ofHours(1)).size() > 1);
  }

  @Test
  void bandwidthReceiver_senderIgnoresTheLimits_closesTheLink() {
    String address = serve(new BandwidthProbe(ELECTION)::receive);
    byte[] frame = new byte[1 << 20];
    try (Link link = dialer.open(address, Topic.PROBE, "")) {
      assertThrows(
          ProblemException.class,
          () -> {
            for (long sent = 0;
                sent < BandwidthProbe.BYTES_MAX + 2L * frame.length;
                sent += frame.length) {
              byte[] _ = link.receive(TIMEOUT);
              link.send(frame);
            }
          });
    }
  }
}
