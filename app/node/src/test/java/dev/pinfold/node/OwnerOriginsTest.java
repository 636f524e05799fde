package dev.pinfold.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.agent.protocol.HttpCoordinator;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.access.Network;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.service.Wish;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which origins the server hands out. No agent or daemon runs, so nothing dials them.
class OwnerOriginsTest {
  private static final String PEER = "/p2p/12D3KooWGHTKzeT4KaLGLrbKKyT8zKrBPXAUBRzCAN6ZMDMo4M6M";
  private static final Cid CID = Cid.parse("QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn");
  private static final String PRIVATE = "/ip4/10.0.0.1/tcp/1" + PEER;
  private static final String NAMED = "/dns4/ipfs.example/tcp/1" + PEER;

  @TempDir Path directory;
  private Server server;

  @BeforeEach
  void start() throws Exception {
    Map<String, String> keys = new HashMap<>(Map.of("data", directory.toString()));
    Stream.of("cluster", "pinning", "admin")
        .forEach(api -> keys.put(api + ".listen", "127.0.0.1:0"));
    keys.put("webhooks.allowed-networks", "192.0.2.0/25");
    server = Server.start(NodeConfig.read(null, Map.of(), keys), 0);
    String heartbeat = "{\"session\":\"1\",\"confirmation\":{},\"ipfs\":{\"up\":true}}";
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(server.adminUri().resolve("/v1/peers/p"))
              .header("Content-Type", "application/json")
              .PUT(HttpRequest.BodyPublishers.ofString(heartbeat, UTF_8))
              .build();
      assertEquals(200, client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
    }
  }

  @AfterEach
  void close() {
    server.close();
  }

  private void pin(String owner, String... origins) {
    PinSpec spec = new PinSpec.Builder().origins(List.of(origins)).build();
    server.service().want(server.owners().ensure(owner), Wish.of(CID, spec, true));
  }

  private WorkItem item() {
    try (HttpCoordinator client =
        new HttpCoordinator(server.adminUri(), null, Duration.ofMinutes(1))) {
      return client.work("p", 1, Duration.ofSeconds(30)).getFirst();
    }
  }

  @Test
  void work_originsOfOwners_areOnlyThoseThatThePolicyAllows() {
    String allowed = "/ip4/192.0.2.1/tcp/1" + PEER;
    String relayed = allowed + "/p2p-circuit" + PEER;
    pin("alice", PRIVATE, allowed, "/ip4/192.0.2.128/tcp/1" + PEER, NAMED);
    pin(
        "bob",
        relayed,
        PEER,
        allowed + "/p2p-circuit" + PRIVATE,
        "/ip6/fd00::1/udp/1/quic-v1" + PEER,
        "/ip6/::ffff:10.0.0.1/tcp/1" + PEER,
        "/ip6zone/lo/ip6/fe80::1/tcp/1" + PEER,
        "/dnsaddr/ipfs.example" + PEER);

    WorkItem item = item();

    assertEquals(Set.of(allowed, relayed, PEER), Set.copyOf(item.origins()));
    assertEquals(List.of(NAMED), item.named().addresses());
    assertEquals(List.of(Network.parse("192.0.2.0/25")), item.named().policy().allowed());
  }

  @Test
  void work_longEscapedOrigins_fitIntoTheLineThatAgentsAccept() {
    pin(
        "alice",
        IntStream.range(0, 50)
            .mapToObj(i -> "\u0001".repeat(900) + i)
            .flatMap(name -> Stream.of("/dns4/" + name, "/ip4/192.0.2.1/tcp/1/tls/sni/" + name))
            .toArray(String[]::new));

    WorkItem item = item();

    assertEquals(2, item.origins().size());
    assertEquals(2, item.named().addresses().size());
  }

  @Test
  void work_originsOfTheClusterOwner_areNotRestrictedAndExemptNoOtherOwner() {
    pin("cluster", PRIVATE, NAMED);
    pin("alice", "/ip4/10.0.0.2/tcp/1" + PEER);

    assertEquals(List.of(PRIVATE, NAMED), item().origins());
  }
}
