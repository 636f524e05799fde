package dev.pinfold.acceptance.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.NodeScript;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.RawHttp;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real clients, uploads, streams and refusals are through a follower as they are at a single
/// server.
@Tag("members")
class ThroughFollowerTest {

  @TempDir Path directory;

  private final String members =
      "a=127.0.0.1:%s,b=127.0.0.1:%s".formatted(Ports.free(), Ports.free());

  private ServerProcess start(String name, String... more) throws Exception {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--store",
                "replicated",
                "--cluster",
                members,
                "--member",
                name,
                "--set",
                "replicated.election-timeout=2s"));
    options.addAll(List.of(more));
    return ServerProcess.start(
        "through-" + name, directory.resolve(name), options.toArray(String[]::new));
  }

  private static void awaitFollowing(ServerProcess member) throws Exception {
    Await.until(
        "it follows",
        () -> member.admin().get("/v1/cluster").json(),
        said -> said.path("alerts").isEmpty() && said.path("state").asText().equals("follower"));
  }

  @Test
  void officialClientsAndRawRequests() throws Exception {
    try (ServerProcess leader = start("a");
        ServerProcess follower = start("b", "--instant-peers", "2")) {
      awaitFollowing(follower);
      Await.until("peers are there", () -> follower.cluster().get("/peers").lines().size() == 2);
      NpmProject clients = NpmProject.ensure("clients");
      new NodeScript(clients, "cluster-client.js").run(follower.cluster().base(), "-", 2);
      new NodeScript(clients, "pinning-client.js")
          .run(follower.pinning().base(), follower.newOwner("alice"), follower.newOwner("bob"));

      follower.cluster().post("/pins/" + Cids.of("one")).expect(200);
      assertEquals(
          Map.of("x-stream-error", ""),
          RawHttp.send(follower.cluster().base(), List.of("GET /allocations HTTP/1.1")).trailers());
      assertEquals(
          leader.pinning().get("/openapi.yaml").body(),
          follower.pinning().get("/openapi.yaml").expect(200).body());
      for (String path : List.of("/openapi.yaml", "/allocations", "/version", "/pins/", "/none")) {
        Http.Answer there = leader.cluster().send("HEAD", path, "");
        Http.Answer here = follower.cluster().send("HEAD", path, "").expect(there.status());
        assertEquals(there.headers().map().keySet(), here.headers().map().keySet(), path);
        assertEquals(there.header("Content-Length"), here.header("Content-Length"), path);
      }
      Http carol = follower.pinning(follower.newOwner("carol"));
      carol
          .post("/pins", " ".repeat(100_000) + "{\"cid\":\"" + Cids.of("long") + "\"}")
          .expect(202);
      carol.post("/pins", " ".repeat(3 << 20)).expect(413);
      carol.with("Max-Staleness", "soon").get("/pins").expect(400);
      follower
          .cluster()
          .with("Origin", "https://elsewhere.example")
          .post("/pins/" + Cids.of("two"))
          .expect(403);
      assertFalse((leader.log() + follower.log()).contains(" ERROR "), follower.log());
    }
  }

  @Test
  void aProgramForADaemonWithARealAgent() throws Exception {
    try (IpfsHost host = IpfsHost.start("through")) {
      String[] proxy = {
        "--set",
        "ipfs.add-api=" + host.daemon().api(),
        "--set",
        "ipfs-proxy.enabled=true",
        "--set",
        "ipfs-proxy.listen=127.0.0.1:0"
      };
      try (ServerProcess _ = start("a", proxy);
          ServerProcess follower = start("b", proxy)) {
        awaitFollowing(follower);
        host.join(follower);
        new NodeScript(NpmProject.ensure("clients"), "ipfs-client.js")
            .run(follower.proxy().base(), follower.cluster().base());
      }
    }
  }
}
