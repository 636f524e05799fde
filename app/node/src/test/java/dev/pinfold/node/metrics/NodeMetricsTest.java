package dev.pinfold.node.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.admin.Metrics;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.node.TestNode;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.role.Leader;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Wish;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeMetricsTest {

  private static final Cid CID =
      Cid.parse("bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy");

  @TempDir Path directory;

  private static String text(Metrics.Scrape exposition) {
    return new String(exposition.bytes(), StandardCharsets.UTF_8);
  }

  private static void assertLine(String line, String text) {
    assertTrue(text.lines().anyMatch(line::equals), () -> line + " is not in\n" + text);
  }

  @Test
  @SuppressWarnings("try") // Closes the resource early on purpose.
  void showsWhatIsKept() {
    NodeConfig config =
        NodeConfig.read(null, Map.of(), Map.of("data", directory.resolve("data").toString()));
    try (TestNode node = TestNode.start(config)) {
      Leader leader = node.leader();
      Peer peer =
          new Peer("p1", "", "i", List.of(), "", 7, 0, Map.of(), "", Instant.EPOCH, Instant.EPOCH);
      leader.services().work().heartbeat(peer, "s");
      long epoch =
          leader
              .services()
              .pins()
              .want(
                  leader.services().owners().require("cluster"),
                  Wish.of(CID, PinSpec.DEFAULT, true))
              .pin()
              .placements()
              .get("p1")
              .epoch();
      String before = text(node.process().metrics().scrape(null));
      assertLine("ipfscluster_pins 1.0", before);
      assertLine("ipfscluster_pins_pin_queued 1.0", before);
      assertLine("pinfold_drift_ratio 1.0", before);
      assertLine("ipfscluster_informer_disk{peer=\"p1\"} 7.0", before);
      assertLine("pinfold_peers{state=\"alive\"} 1.0", before);
      assertLine("pinfold_peers{state=\"down\"} 0.0", before);
      assertLine("pinfold_owners 1.0", before);

      for (Command.Observation observation :
          List.of(
              Command.Observation.PINNING,
              Command.Observation.FAILED,
              Command.Observation.PINNING,
              Command.Observation.PINNED)) {
        leader
            .services()
            .work()
            .acknowledge(List.of(new Command.Acknowledge(CID, "p1", epoch, observation, "x", 1)));
      }
      String after = text(node.process().metrics().scrape(null));
      assertLine("ipfscluster_pins_pin_queued 0.0", after);
      assertLine("ipfscluster_pins_pinning 0.0", after);
      assertLine("ipfscluster_pins_pin_error 0.0", after);
      assertLine("ipfscluster_pins_ipfs_pins 1.0", after);
      assertLine("ipfscluster_pins_pin_add 2.0", after);
      assertLine("ipfscluster_pins_pin_add_errors 1.0", after);
      assertLine("pinfold_placements{status=\"pinned\"} 1.0", after);
      assertLine("pinfold_drift_ratio 0.0", after);
      assertLine("pinfold_commands_total{command=\"want\",outcome=\"done\"} 1.0", after);
      assertLine(
          "pinfold_store_operation_seconds_count{operation=\"want\",outcome=\"ok\"} 1", after);
      assertTrue(after.contains("\npinfold_last_change "));
      assertTrue(after.contains("\npinfold_store_commits{part=\"transactions\"} "));
      assertTrue(after.contains("\npinfold_store_bytes_on_disk{part=\"documents\"} "));
      assertTrue(after.contains("\njvm_memory_used_bytes{"));

      node.close();
      assertFalse(text(node.process().metrics().scrape(null)).contains("ipfscluster_pins"));
    }
  }

  @Test
  void honoursTheAcceptHeader() {
    NodeMetrics metrics = new NodeMetrics();
    assertEquals("text/plain; version=0.0.4; charset=utf-8", metrics.scrape(null).contentType());
    assertEquals("text/plain; version=0.0.4; charset=utf-8", metrics.scrape("*/*").contentType());
    Metrics.Scrape open = metrics.scrape("application/openmetrics-text; version=1.0.0");
    assertEquals("application/openmetrics-text; version=1.0.0; charset=utf-8", open.contentType());
    assertTrue(text(open).endsWith("# EOF\n"));
  }

  @Test
  void countsRequestsUnderFewNames() {
    NodeMetrics metrics = new NodeMetrics();
    metrics.request("cluster", "GET", "/pins/{cid}", 200, 2_000_000, 10);
    metrics.request("cluster", "BREW", "", 404, 1_000_000, 5);
    metrics.request("cluster", "STEEP", "", 404, 1_000_000, 5);
    String text = text(metrics.scrape(null));
    assertLine(
        "pinfold_http_request_seconds_count{api=\"cluster\",method=\"GET\","
            + "route=\"/pins/{cid}\",status=\"200\"} 1",
        text);
    assertLine(
        "pinfold_http_request_seconds_count{api=\"cluster\",method=\"other\",route=\"\","
            + "status=\"404\"} 2",
        text);
    assertLine("pinfold_http_sent_bytes_total{api=\"cluster\"} 20.0", text);
  }

  @Test
  void resources_dataDirectoryAbsentThenPresent_reportsItsFileSystem(@TempDir Path parent)
      throws IOException {
    NodeMetrics metrics = new NodeMetrics();
    metrics.offer(new ResourceMetrics(parent.resolve("data")));
    assertFalse(text(metrics.scrape(null)).contains("pinfold_server_disk"));

    long size = Files.getFileStore(Files.createDirectory(parent.resolve("data"))).getTotalSpace();
    String text = text(metrics.scrape(null));
    assertLine("pinfold_server_disk_size_bytes " + (double) size, text);
    for (String name : List.of("cpus", "memory_limit_bytes", "disk_free_bytes")) {
      assertTrue(
          text.lines().anyMatch(line -> line.matches("pinfold_server_" + name + " [1-9].*")), name);
    }
  }
}
