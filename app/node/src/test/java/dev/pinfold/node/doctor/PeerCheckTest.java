package dev.pinfold.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.http.json.Json;
import dev.pinfold.node.Parts;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.AdminConfig;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerCheckTest {

  private static final String NO_BACKUP = "WARNING backup: no continuous backup covers the pins";
  private static final String NO_CONTENT_BACKUP =
      "WARNING backup: no continuous backup covers the content";

  @TempDir Path directory;

  private static List<String> lines(List<Finding> findings) {
    return findings.stream().map(f -> f.status() + " " + f.subject() + ": " + f.found()).toList();
  }

  private static String peer(String name, boolean alive, String error, int failed) {
    return """
        {"id": "12D3", "name": "%s", "alive": %s, "seen": "2026-01-02T03:04:05Z",
         "ipfs": {"up": %s, "error": "%s"}, "placements": {"pin_error": %d}}
        """
        .formatted(name, alive, error.isEmpty(), error, failed);
  }

  private static List<String> judge(String... peers) {
    String answer = "{\"peers\": [" + String.join(",", peers) + "]}";
    return lines(PeerCheck.judge(Json.parse(answer.getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void saysWhatIsWrongWithEachPeer() {
    assertEquals(
        List.of(
            "WARNING peer two: down; last heartbeat at 2026-01-02T03:04:05Z",
            "WARNING peer 12D3: IPFS daemon error: no route [31mto it",
            "WARNING peer four: 7 pins failed",
            "OK peers: 1 of 4 are healthy"),
        judge(
            peer("one", true, "", 0),
            peer("two", false, "", 0),
            peer("", true, "no route\\n\\u001b[31mto it", 0),
            peer("four", true, "", 7)));
  }

  @Test
  void showsABoundedNumberOfPeers() {
    String[] peers = new String[100];
    Arrays.fill(peers, peer("one", false, "", 0));
    List<String> lines = judge(peers);
    assertEquals(21, lines.size());
    assertEquals("WARNING peers: 0 of 100 are healthy", lines.getLast());
  }

  @Test
  void asksARunningServer() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "a-token");
    NodeConfig config =
        NodeConfig.read(
            null,
            Map.of(),
            Map.of(
                "data", directory.resolve("data").toString(),
                "cluster.listen", "127.0.0.1:0",
                "pinning.enabled", "false",
                "admin.listen", "127.0.0.1:0",
                "admin.token-file", token.toString()));
    try (Server server = Server.start(config, 0)) {
      ListenAddress listen = new ListenAddress("127.0.0.1", server.adminUri().getPort());
      Endpoint endpoint = new Endpoint("admin", true, listen, null);
      assertEquals(
          List.of(
              "WARNING peers: no peers are registered, so nothing can be pinned",
              NO_BACKUP,
              NO_CONTENT_BACKUP,
              "OK webhooks: no alert is firing"),
          lines(
              examine(
                  config,
                  new AdminConfig(
                      endpoint, new Secret("a-token"), null, Duration.ofDays(1), null))));
      assertEquals(
          List.of(
              "WARNING peers: the running server rejected the token in admin.token-file",
              NO_BACKUP,
              NO_CONTENT_BACKUP),
          lines(
              examine(
                  config,
                  new AdminConfig(
                      endpoint, new Secret("another"), null, Duration.ofDays(1), null))));
      assertEquals(
          List.of(
              "WARNING peers: the running server requires a token, but admin.token-file is not set",
              NO_BACKUP,
              NO_CONTENT_BACKUP),
          lines(examine(config, new AdminConfig(endpoint, null, null, Duration.ofDays(1), null))));
    }
  }

  private static List<Finding> examine(NodeConfig config, AdminConfig admin) {
    List<Finding> findings = new ArrayList<>();
    RunningServer server = new RunningServer(new HttpProbe(10_000), admin, true, findings);
    Parts.ALL.forEach(part -> findings.addAll(part.examine(config, server, Instant.now())));
    return findings;
  }
}
