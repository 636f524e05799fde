package dev.pinfold.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.RunningServer;
import dev.pinfold.cli.command.Json;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs two nodes with mutual TLS. Their networks are different ports of the loopback address.
@Tag("members")
class NetworksTest {
  private static final String CID = "QmP63DkAFEnDYNjDYBpyNDfttu1fvUw99x1brscPzpqmmq";
  private static final Poll POLL = Poll.every(250, Duration.ofMinutes(2));

  @TempDir Path directory;
  private final String nodes = "a=127.0.0.1:" + Ports.free() + ",b=127.0.0.1:" + Ports.free();
  private final Map<String, Integer> clusterPorts = Map.of("a", Ports.free(), "b", Ports.free());
  private final Map<String, RunningServer> running = new LinkedHashMap<>();

  @AfterEach
  void stop() {
    running.values().forEach(RunningServer::close);
  }

  private void certify(String... options) {
    CommandRun run =
        CommandRun.of(
            Stream.concat(
                    Stream.of("cluster", "certify", "--to", directory + "/tls", nodes),
                    Stream.of(options))
                .toArray(String[]::new));
    assertEquals(0, run.code(), run::toString);
  }

  /// @param section `replicated` or `shards`
  private void start(String section, String name, String clusterHost, Map<String, String> more) {
    Map<String, String> keys = new HashMap<>(more);
    keys.putAll(
        section.equals("shards")
            ? Map.of(
                "store",
                "embedded",
                "shards.nodes",
                nodes,
                "shards.initial",
                "1",
                "shards.copies",
                "1")
            : Map.of("store", "replicated", "replicated.members", nodes));
    keys.put(section + ".name", name);
    keys.put(section + ".tls", directory + "/tls/" + name);
    keys.put(section + ".election-timeout", "2s");
    keys.put("network.cluster.address", clusterHost + ":" + clusterPorts.get(name));
    keys.put("network.alert-after", "1s");
    running.put(name, RunningServer.start(directory.resolve(name), keys, 0));
  }

  private CommandRun until(int code, String name, String... words) {
    return POLL.until(
        String.join(" ", words), () -> running.get(name).run(words), run -> run.code() == code);
  }

  private String get(String name, String path) throws IOException {
    try (InputStream in =
        running.get(name).server().adminUri().resolve(path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /// Counts the established connections to a node's cluster address, as the kernel lists them.
  private long connections(String name) throws IOException {
    String local = "\\s*\\d+: \\w+:%04X \\S+ 01 .*".formatted(clusterPorts.get(name));
    long count = 0;
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      if (Files.exists(table)) {
        count += Files.readAllLines(table).stream().filter(line -> line.matches(local)).count();
      }
    }
    return count;
  }

  private static Map<String, JsonNode> measurements(CommandRun run) throws IOException {
    Map<String, JsonNode> all = new HashMap<>();
    for (String line : run.out().lines().toList()) {
      JsonNode one = Json.read(line);
      all.put(one.path("to").asText() + " " + one.path("network").asText(), one);
    }
    return all;
  }

  @Test
  void members_withClusterAddresses_forwardThereAndAreMeasured() throws IOException {
    certify("--cluster-network", "a=localhost,b=localhost");
    start("replicated", "a", "localhost", Map.of("network.cluster.bandwidth-min", "9999Gbit/s"));
    start(
        "replicated",
        "b",
        "localhost",
        Map.of("network.management.address", "127.0.0.1:" + Ports.free()));
    String leader =
        Json.read(until(0, "a", "cluster", "status", "--json").out()).path("leader").asText();
    String follower = leader.equals("a") ? "b" : "a";

    POLL.until(
        "a connection for requests besides the one for probes",
        () ->
            running.get(follower).run("pin", "add", "--no-status", CID).code() == 0
                && connections(leader) == 2);
    assertEquals(1, connections(follower), "Raft stays on the replication network");

    CommandRun latency =
        running.get("b").run("cluster", "check-network", "--latency-only", "--json");
    assertEquals(0, latency.code(), latency::toString);
    assertEquals(
        Set.of("a cluster", "a replication", "b cluster", "b replication", "b management"),
        measurements(latency).keySet());
    assertTrue(!latency.out().contains("bits_per_second"), latency::toString);

    CommandRun full = running.get("b").run("cluster", "check-network", "--from", "a", "--json");
    assertEquals(1, full.code(), full::toString);
    measurements(full)
        .forEach(
            (path, one) -> {
              assertTrue(one.path("bits_per_second").asLong() > 0, one::toString);
              assertEquals(path.equals("b cluster") ? 1 : 0, one.path("problems").size(), path);
            });

    running.remove("a").close();
    CommandRun alone = running.get("b").run("cluster", "check-network");
    assertEquals(1, alone.code(), alone::toString);
    assertTrue(alone.err().contains("b to a, replication network: unreachable"), alone::toString);
    assertEquals(2, running.get("b").run("cluster", "check-network", "--to", "c").code());
  }

  @Test
  void shardNodes_withClusterAddresses_sendRequestsThere() {
    certify();
    start("shards", "a", "127.0.0.1", Map.of());
    start("shards", "b", "127.0.0.1", Map.of());
    POLL.until(
        "a connection for requests besides the two for probes",
        () ->
            running.get("a").run("cluster", "shards").code() == 0
                && connections("a") + connections("b") > 2);
    CommandRun check = running.get("a").run("cluster", "check-network", "--latency-only", "--json");
    assertEquals(0, check.code(), check::toString);
    assertEquals(4, check.out().lines().count());
  }

  @Test
  void members_certificatesLackTheClusterHost_alertAndKeepForwarding() {
    certify();
    start("replicated", "a", "localhost", Map.of());
    start("replicated", "b", "localhost", Map.of());
    until(0, "a", "cluster", "status");
    for (String name : running.keySet()) {
      POLL.until(
          "the alert on " + name,
          () -> get(name, "/metrics").contains("pinfold_network_alert{alert=\"unreachable\"} 1"));
      until(0, name, "pin", "add", "--no-status", CID);
    }
    POLL.until("the listed alert", () -> get("a", "/v1/alerts").contains("on the cluster network"));
    CommandRun check = running.get("a").run("cluster", "check-network", "--latency-only");
    assertEquals(1, check.code(), check::toString);
    assertTrue(check.err().contains("a to b, cluster network: unreachable"), check::toString);
  }
}
