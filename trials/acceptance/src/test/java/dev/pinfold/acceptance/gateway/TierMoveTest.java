package dev.pinfold.acceptance.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Moves a pin between two real daemons, with the shortest period.
@Tag("daemons")
class TierMoveTest {

  private static final String CONTENT = "content in several blocks\n".repeat(30_000);

  @TempDir Path directory;

  @Test
  void pin_idleAndThenRead_movesToColdAndBackWhileReadable() throws Exception {
    URI address = URI.create("http://127.0.0.1:" + Ports.free());
    try (ServerProcess server =
            ServerProcess.start(
                "tier-move",
                directory,
                "--set=heartbeat=2s",
                "--set=gateway.cache-size=0",
                "--set=gateway.listen=" + address.getAuthority());
        IpfsHost hot = IpfsHost.startWithGateway("tier-hot");
        IpfsHost cold = IpfsHost.startWithGateway("tier-cold")) {
      hot.join(server, "--tier=hot");
      cold.join(server, "--tier=cold");
      ServedDaemon.awaitState(server, hot.id(), "ready");
      ServedDaemon.awaitState(server, cold.id(), "ready");
      Http admin = server.admin().with("Content-Type", "application/json");
      Http alice = Http.at(address).with("Authorization", "Bearer " + server.newOwner("alice"));
      // The reads of another owner show that the content is readable, without keeping it hot.
      Http bob = Http.at(address).with("Authorization", "Bearer " + server.newOwner("bob"));
      String cid = hot.add(CONTENT.getBytes(StandardCharsets.UTF_8));
      admin
          .send("PATCH", "/v1/owners/alice", "{\"tier\":\"hot\",\"cold_after\":\"1d\"}")
          .expect(200);
      assertEquals(2, admin.send("PUT", "/v1/owners/alice/pins/" + cid, "{}").status() / 100);
      assertEquals(
          2, admin.send("PUT", "/v1/owners/bob/pins/" + cid, "{\"tier\":\"cold\"}").status() / 100);
      Await.until("the content is served", () -> bob.get("/ipfs/" + cid).status() == 200);
      assertFalse(cold.daemon().hasBlock(cid));

      admin.send("PATCH", "/v1/owners/alice", "{\"cold_after\":\"1m\"}").expect(200);
      readUntilMoved(bob, cid, hot, cold);
      readUntilMoved(alice, cid, cold, hot);
      assertEquals(
          List.of("hot", "cold"),
          admin.get("/v1/usage?owner=alice").json().at("/owners/0/tiers").findValuesAsText("tier"));
    }
  }

  private static void readUntilMoved(Http reader, String cid, IpfsHost from, IpfsHost to)
      throws Exception {
    Poll.every(500, Await.LIMIT)
        .until(
            "the pin has moved",
            () -> {
              assertEquals(CONTENT, reader.get("/ipfs/" + cid).expect(200).body());
              return to.holds(cid) && !from.holds(cid);
            });
    from.daemon().run("repo", "gc");
    assertFalse(from.daemon().hasBlock(cid));
    assertEquals(CONTENT, reader.get("/ipfs/" + cid).expect(200).body());
  }
}
