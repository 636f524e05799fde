package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kills a Kubo daemon while its agent keeps running.
@Tag("daemons")
class DaemonOutageTest {

  private static final String REASON = "the peer's IPFS daemon is down";

  @TempDir Path directory;

  @Test
  void outage_longerThanTheTimeout_movesThePinPermanently() throws Exception {
    try (IpfsHost one = IpfsHost.start("outage-one");
        IpfsHost two = IpfsHost.start("outage-two");
        ServerProcess server =
            ServerProcess.start(
                "outage",
                directory.resolve("data"),
                "--set",
                "heartbeat=1s",
                "--set",
                "reallocate-after=5s")) {
      Pinset pinset = Pinset.of(server);
      one.join(server);
      Await.until(
          "the daemon is reported as up",
          () -> server.admin().get("/v1/peers/" + one.id()).json().at("/ipfs/up").asBoolean());
      byte[] content = "outlasts an outage".getBytes(UTF_8);
      String cid = one.add(content);
      pinset.pin(cid, "replication", "1");
      pinset.awaitStatus(one.id(), cid, "pinned");

      one.daemon().kill();
      Await.until(
          "the outage is reported",
          () -> pinset.on(one.id(), cid).path("error").asText().startsWith(REASON));
      List<JsonNode> errors = server.cluster().get("/pins?filter=error").expect(200).lines();
      assertEquals(List.of(cid), errors.stream().map(pin -> pin.path("cid").asText()).toList());
      JsonNode pin = server.admin().get("/v1/pins/" + cid).expect(200).json();
      assertEquals("queued", pin.path("status").asText());
      assertEquals("pin_error", pin.path("placements").path(one.id()).path("status").asText());

      two.add(content);
      two.join(server);
      pinset.awaitStatus(two.id(), cid, "pinned");
      assertTrue(two.holds(cid));
      assertEquals("cluster_error", pinset.status(one.id(), cid));

      one.daemon().restart();
      Await.until("the surplus copy is unpinned", () -> !one.holds(cid));
      assertEquals(Set.of(two.id()), pinset.allocations(cid));
      assertTrue(two.holds(cid));
    }
  }
}
