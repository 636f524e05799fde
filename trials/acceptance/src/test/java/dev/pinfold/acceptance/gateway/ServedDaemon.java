package dev.pinfold.acceptance.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A server with a gateway, and one Kubo daemon whose agent runs inside the server.
record ServedDaemon(Kubo kubo, ServerProcess server, Http gateway) implements AutoCloseable {

  /// Returns when the server has accepted the daemon's gateway.
  ///
  /// @param keys configuration, as `KEY=VALUE`
  static ServedDaemon start(String name, Path directory, int port, String... keys)
      throws Exception {
    Kubo kubo = Kubo.startWithGateway();
    List<String> options =
        new ArrayList<>(List.of("--ipfs=" + kubo.api(), "--set=gateway.listen=127.0.0.1:" + port));
    Stream.of(keys).forEach(key -> options.add("--set=" + key));
    ServedDaemon served =
        new ServedDaemon(
            kubo,
            ServerProcess.start(name, directory.resolve("data"), options.toArray(String[]::new)),
            Http.at(URI.create("http://127.0.0.1:" + port)));
    try {
      awaitState(served.server, kubo.id(), "ready");
      return served;
    } catch (Exception | AssertionError e) {
      served.close();
      throw e;
    }
  }

  /// Waits until a peer's gateway has a state, and returns its entry.
  static JsonNode awaitState(ServerProcess server, String peer, String state) throws Exception {
    return Await.until(
            peer + " is " + state,
            () ->
                server
                    .admin()
                    .get("/v1/peer-gateways")
                    .json()
                    .path("peers")
                    .valueStream()
                    .filter(entry -> entry.path("id").asText().equals(peer))
                    .toList(),
            found -> !found.isEmpty() && found.getFirst().path("state").asText().equals(state))
        .getFirst();
  }

  /// Returns the CID of a directory with one file named `file`, which a new owner has pinned.
  String publish(String owner, byte[] content) throws Exception {
    String root = kubo.add(content, "-w", "--stdin-name=file");
    server.pinning(server.newOwner(owner)).post("/pins", "{\"cid\":\"" + root + "\"}").expect(202);
    Pinset.of(server).awaitStatus(kubo.id(), root, "pinned");
    return root;
  }

  void restrict(String owner) throws Exception {
    server
        .admin()
        .with("Content-Type", "application/json")
        .send("PATCH", "/v1/owners/" + owner + "/gateway", "{\"access\":\"restricted\"}")
        .expect(200);
  }

  @Override
  public void close() throws IOException {
    try (kubo) {
      server.close();
    }
  }
}
