package dev.pinfold.acceptance.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.gateway.Dag.Form;
import dev.pinfold.acceptance.gateway.WireClient.Response;
import java.io.EOFException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The promises of the manual for a real nginx with `etc/nginx-gateway.conf`.
@Tag("daemons")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GatewayNginxTest {
  private static final Duration STALE_MAX = Duration.ofSeconds(6);
  private static final String HOST = "Host: " + DrawnRequest.COMMON_HOST;

  private final Random random = new Random(1);
  private OracleFleet fleet;
  private WireClient nginx;
  private WireClient gateway;
  private Dag marker;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    fleet = new OracleFleet("gateway-nginx", directory, 1, true);
    nginx = fleet.proxied.getFirst();
    gateway = fleet.direct.getFirst();
    marker = chunk();
    publish("marker", marker);
  }

  @AfterAll
  void stop() throws Exception {
    fleet.close();
  }

  @Test
  void download_abandonedOrResumed_isBilledUpToTheStatedBuffer() throws Exception {
    Dag video = DrawnSite.video(random, 512);
    publish("alice", video);
    String path = "/ipfs/" + video.cid() + "/" + DrawnSite.LARGE;
    Response end = get(nginx, path, "Range: bytes=-1000");
    assertEquals(206, end.status);
    assertEquals(1000, billed("alice"));

    long buffer = 2 * bufferMax("tcp_wmem") + bufferMax("tcp_rmem") + (1 << 20);
    for (WireClient client : List.of(nginx, fleet.proxied.getLast())) {
      long before = billed("alice");
      Response abandoned =
          client.send(
              "GET",
              path,
              List.of(HOST),
              () -> {
                Set<Long> seen = new HashSet<>();
                Await.until("nginx has stopped reading", () -> !seen.add(billed("alice")));
                throw new EOFException("the reader leaves");
              });
      long excess = billed("alice") - before;
      System.out.printf("%s: %d bytes billed, of at most %d%n", client.protocol, excess, buffer);
      assertEquals(200, abandoned.status);
      assertTrue(excess > 0 && excess <= buffer, excess + " bytes were billed");
    }
  }

  @Test
  void response_truncated_isVisiblyIncompleteAndNotStored() throws Exception {
    Dag last = chunk();
    Dag file = Dag.file(Form.V1, List.of(chunk(), chunk(), last));
    publish("bob", file);
    Path block = OracleFleet.blockFile(fleet.daemons.getFirst(), last);
    Files.write(block, new byte[last.block.length]);
    String path = "/ipfs/" + file.cid();
    for (WireClient client : fleet.proxied) {
      for (String target : List.of(path, path, path + "?format=car", path + "?format=tar")) {
        Response response = get(client, target);
        assertFalse(response.complete && response.status < 500, response::toString);
        assertNotEquals("HIT", response.header("X-Cache"), response::toString);
      }
    }

    Files.write(block, last.block);
    assertArrayEquals(file.content(), awaitHit(path).body);
  }

  @Test
  void cachedResponse_afterTakedownOrRestriction_expiresInTheStatedTime() throws Exception {
    Dag denied = chunk();
    Dag restricted = chunk();
    publish("carol", denied);
    String token = publish("dave", restricted);
    String deniedPath = "/ipfs/" + denied.cid();
    String restrictedPath = "/ipfs/" + restricted.cid();
    awaitHit(deniedPath);
    awaitHit(restrictedPath);

    fleet.deny(List.of(deniedPath));
    fleet.callOwner("PATCH", "dave/gateway", Map.of("access", "restricted"));
    Await.until("the takedown applies", () -> get(gateway, deniedPath).status == 410);
    Await.until("the restriction applies", () -> get(gateway, restrictedPath).status == 401);
    Thread.sleep(STALE_MAX);
    assertEquals(410, get(nginx, deniedPath).status);
    assertEquals(200, get(nginx, restrictedPath, "Authorization: Bearer " + token).status);
    assertEquals(401, get(nginx, restrictedPath).status);

    String link =
        fleet
            .callOwner("POST", "dave/links", Map.of("path", restricted.cid()))
            .path("path")
            .asText();
    Await.until("the link works", () -> get(nginx, link).status == 200);
    assertEquals("MISS", get(nginx, link).header("X-Cache"));
  }

  private Dag chunk() {
    return Dag.leaf(Form.V1, DrawnSite.content(random, 100_000));
  }

  /// Pins content for a new owner, and returns the owner's token.
  private String publish(String owner, Dag root) throws Exception {
    String token = fleet.newOwner(owner);
    fleet.pin(token, root);
    fleet.awaitReplicas(root);
    return token;
  }

  private static Response get(WireClient client, String target, String... headers)
      throws Exception {
    List<String> lines = Stream.concat(Stream.of(HOST), Stream.of(headers)).toList();
    return client.send("GET", target, lines, () -> {});
  }

  private Response awaitHit(String path) throws Exception {
    return Await.until(
        path + " is cached", () -> get(nginx, path), got -> got.header("X-Cache").equals("HIT"));
  }

  /// Returns an owner's egress, once a later read of another owner has been billed.
  private long billed(String owner) throws Exception {
    long before = egress("marker");
    assertEquals(200, get(gateway, "/ipfs/" + marker.cid()).status);
    Await.until("the read is billed", () -> egress("marker") == before + marker.size);
    return egress(owner);
  }

  private long egress(String owner) throws Exception {
    return fleet.callOwner("GET", owner + "/gateway", Map.of()).path("egress_bytes").asLong();
  }

  /// Returns the size to which Linux lets a TCP buffer grow.
  private static long bufferMax(String setting) throws Exception {
    String sizes = Files.readAllLines(Path.of("/proc/sys/net/ipv4", setting)).getFirst();
    return Long.parseLong(sizes.split("\\s+", -1)[2]);
  }
}
