package dev.pinfold.node.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.shards.ShardsPart;
import dev.pinfold.node.volume.VolumesPart;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that `doctor` reports the alerts of optional parts. The admin API's responses are fixed,
/// because a real server raises volume alerts only on ZFS.
class PartAlertsTest {

  private static final String PEER = alert("peers", "no_peers", "", "");
  private static final String ALL =
      String.join(
          ",",
          PEER,
          alert("volumes", "pool_full", "tank", ""),
          alert("shards", "down", "", "node b is down"));

  @TempDir Path directory;

  private static String alert(String source, String name, String subject, String message) {
    return """
        {"source": "%s", "name": "%s", "subject": "%s", "message": "%s"}
        """
        .formatted(source, name, subject, message);
  }

  private List<String> examine(Map<String, String> environment, String alerts) throws IOException {
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    HttpServer admin = HttpServer.create(loopback, 0);
    Map.of("peers", "", "alerts", alerts)
        .forEach(
            (name, items) ->
                admin.createContext(
                    "/v1/" + name,
                    exchange -> {
                      byte[] body = ("{\"" + name + "\": [" + items + "]}").getBytes(UTF_8);
                      exchange.sendResponseHeaders(200, body.length);
                      exchange.getResponseBody().write(body);
                      exchange.close();
                    }));
    admin.start();
    try {
      Map<String, String> all = new HashMap<>(environment);
      all.put("PINFOLD_DATA", directory.resolve("data").toString());
      all.put("PINFOLD_ADMIN_LISTEN", "127.0.0.1:" + admin.getAddress().getPort());
      NodeConfig config = NodeConfig.read(null, all, Map.of());
      RunningServer server =
          new RunningServer(new HttpProbe(10_000), config.admin(), true, new ArrayList<>());
      return Stream.of(new VolumesPart(null), new ShardsPart())
          .flatMap(part -> part.examine(config, server, Instant.now()).stream())
          .map(finding -> finding.status() + " " + finding.subject() + ": " + finding.found())
          .toList();
    } finally {
      admin.stop(0);
    }
  }

  @Test
  void reportsVolumeAlerts() throws IOException {
    Path file = Files.createFile(directory.resolve("volumes.yaml"));
    Map<String, String> volumes = Map.of("PINFOLD_VOLUMES_FILE", file.toString());
    assertEquals(List.of("OK volumes: no volume alert is firing"), examine(volumes, PEER));
    assertEquals(List.of("WARNING volumes: alert pool_full tank"), examine(volumes, ALL));
  }

  @Test
  void reportsShardAlerts() throws IOException {
    Map<String, String> shards =
        Map.of(
            "PINFOLD_SHARDS_NODES",
            "[a=127.0.0.1:9200]",
            "PINFOLD_CLUSTER_ENABLED",
            "false",
            "PINFOLD_PINNING_ENABLED",
            "false");
    assertEquals(List.of("OK shards: no shard alert is firing"), examine(shards, PEER));
    assertEquals(List.of("WARNING shards: node b is down"), examine(shards, ALL));
  }

  @Test
  void skipsPartsThatAreNotConfigured() throws IOException {
    assertEquals(List.of(), examine(Map.of(), ALL));
  }
}
