package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.systems.Hangup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a running server takes from its configuration when it is sent `SIGHUP`.
class RereadConfigurationTest {

  @TempDir Path directory;

  private NodeConfig config(String password, String token, String more) throws IOException {
    Files.writeString(directory.resolve("token"), token);
    Path file =
        Files.writeString(
            directory.resolve("pinfold.yaml"),
            """
            data: data
            cluster.listen: 127.0.0.1:0
            cluster.credentials: {alice: %s}
            pinning.enabled: false
            admin.listen: 127.0.0.1:0
            admin.token-file: token
            %s
            """
                .formatted(password, more));
    return NodeConfig.read(file, Map.of(), Map.of());
  }

  private static int status(URI uri, String authorization) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(uri).header("Authorization", authorization).build();
      return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  private static int asAlice(Server server, String password) throws Exception {
    byte[] credentials = ("alice:" + password).getBytes(StandardCharsets.UTF_8);
    return status(
        server.clusterUri().resolve("/pins"),
        "Basic " + Base64.getEncoder().encodeToString(credentials));
  }

  private static int asOperator(Server server, String token) throws Exception {
    return status(server.adminUri().resolve("/v1/owners"), "Bearer " + token);
  }

  @Test
  void newCredentialsCountAtOnceAndOldOnesNoMore() throws Exception {
    try (Server server = Server.start(config("first", "one", ""), 0)) {
      BlockingQueue<NodeConfig> next = new LinkedBlockingQueue<>();
      BlockingQueue<Boolean> read = new LinkedBlockingQueue<>();
      server.rereadOnHangUp(
          () -> {
            read.add(true);
            return next.remove();
          });
      assertEquals(204, asAlice(server, "first"));
      next.add(config("second", "two", "changes-kept: 20000"));
      hangUp();
      read.take();
      while (asAlice(server, "second") == 401) {
        Thread.onSpinWait();
      }
      assertEquals(401, asAlice(server, "first"));
      while (asOperator(server, "two") == 401) {
        Thread.onSpinWait();
      }
      assertEquals(401, asOperator(server, "one"));
    }
  }

  /// The new address counts from the next start on; the old one must not be open until then.
  @Test
  void anApiThatOthersReachStaysClosed() throws Exception {
    String open = "{data: data, cluster.listen: '127.0.0.1:0', admin.listen: '127.0.0.1:0'}";
    NodeConfig closed =
        NodeConfig.read(
            null,
            Map.of(),
            Map.of(
                "data", directory.resolve("data").toString(),
                "cluster.listen", "0.0.0.0:0",
                "cluster.plaintext", "true",
                "cluster.credentials", "{alice: first}",
                "pinning.enabled", "false",
                "admin.listen", "127.0.0.1:0"));
    try (Server server = Server.start(closed, 0)) {
      Path file = Files.writeString(directory.resolve("open.yaml"), open);
      NodeConfig changed = NodeConfig.read(file, Map.of(), Map.of());
      ProblemException refused = assertThrows(ProblemException.class, () -> server.take(changed));
      assertEquals("open_listener", refused.problem().code());
      URI here = URI.create("http://127.0.0.1:" + server.clusterUri().getPort() + "/pins");
      assertEquals(401, status(here, "Basic bm9ib2R5OnNlY3JldA=="));
    }
  }

  private static void hangUp() throws IOException, InterruptedException {
    assumeFalse(Hangup.isIgnored(), Hangup.IGNORED);
    String self = Long.toString(ProcessHandle.current().pid());
    assertEquals(0, new ProcessBuilder("kill", "-HUP", self).start().waitFor());
  }
}
