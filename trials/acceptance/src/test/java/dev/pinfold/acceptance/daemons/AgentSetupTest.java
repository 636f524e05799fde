package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts agents as the documentation does: with a join token and an IPFS Cluster peer's directory.
@Tag("daemons")
class AgentSetupTest {
  private static final String PEER = "12D3KooWSJamJP78nKX6X2gRDj6R1jPWmcktZZRcWNcwViSXgbpx";

  @TempDir Path directory;

  @Test
  void anAgentEnrollsOnceAndKeepsThePeersSettings() throws Exception {
    Path operator = Files.writeString(directory.resolve("admin.token"), "operator");
    try (Kubo daemon = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                "setup-server",
                directory.resolve("data"),
                "--set",
                "admin.token-file=" + operator)) {
      Http admin = server.admin().withToken("operator");
      String url = admin.base().toString();
      String join = directory.resolve("join.token").toString();
      PinfoldCommand.run(
              "token",
              "create",
              "--server",
              url,
              "--token-file",
              operator.toString(),
              "--join",
              "--tag=region=eu",
              "--to",
              join)
          .orFail();
      Files.writeString(directory.resolve("identity.json"), "{\"id\":\"" + PEER + "\"}");
      Files.writeString(
          directory.resolve("service.json"),
          """
          {"cluster": {"peername": "overridden"}, "informer": {"tags": {"tags": {"region": "eu"}}},
           "ipfs_connector": {"ipfshttp": {"node_multiaddress": "/unix/absent", "unpin_disable": true}}}
          """
              .replace("/absent", directory.resolve("absent").toString()));
      String from = directory.toString();
      Pinset pinset = Pinset.of(server);
      try (AgentProcess agent =
          AgentProcess.start(
              "setup-agent",
              admin.base(),
              daemon.api(),
              "--from",
              from,
              "--join-token-file",
              join)) {
        JsonNode peer =
            Await.until(
                    "the peer has joined",
                    () -> admin.get("/v1/peers/" + PEER),
                    answer -> answer.status() == 200)
                .json();
        assertEquals("setup-agent", peer.path("name").asText());
        assertEquals("eu", peer.path("tags").path("region").asText());
        assertEquals(
            "rw-------",
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(directory.resolve(PEER + ".token"))));

        String elsewhere = directory.resolve("other-host").toString();
        String refusal =
            PinfoldCommand.run(
                    "agent",
                    "--server",
                    url,
                    "--ipfs",
                    daemon.api().toString(),
                    "--peer",
                    PEER,
                    "--join-token-file",
                    join,
                    "--state-dir",
                    elsewhere)
                .expect(4)
                .errors();
        assertTrue(refusal.contains("peer_enrolled"), refusal);
        assertTrue(refusal.contains("pinfold token create --peer"), refusal);

        String ungranted =
            PinfoldCommand.run(
                    "agent",
                    "--server=" + url,
                    "--ipfs=" + daemon.api(),
                    "--peer=other",
                    "--tag=region=us",
                    "--join-token-file=" + join,
                    "--state-dir=" + elsewhere)
                .expect(4)
                .errors();
        assertTrue(ungranted.contains("token create --join --tag region=us"), ungranted);
        PinfoldCommand.run(
                "peer",
                "tag",
                "--server=" + url,
                "--token-file=" + operator,
                "setup-agent",
                "rack=1")
            .orFail();
        assertEquals(2, admin.get("/v1/peers/" + PEER).json().path("tags").size());

        agent.kill();
        Files.delete(Path.of(join));
        agent.restart();
        String cid = daemon.add("kept".getBytes(UTF_8));
        pinset.pin(cid);
        pinset.awaitStatus(PEER, cid, "pinned");

        pinset.unpin(cid);
        String failure =
            Await.until(
                "the unpin has failed",
                () -> server.cluster().get("/pins?filter=unpin_error").body(),
                body -> body.contains(cid));
        assertTrue(failure.contains("unpinning is disallowed by configuration"), failure);
        assertTrue(daemon.isPinned(cid));
      }
    }
  }
}
