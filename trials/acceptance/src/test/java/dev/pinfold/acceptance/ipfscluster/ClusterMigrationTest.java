package dev.pinfold.acceptance.ipfscluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Guide;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.LoopbackNamespace;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.systems.Kubo;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Migrates a real three-peer IPFS Cluster under write load, and rolls back, by running the shell
/// blocks of the migration guide. The server runs on the host of the first peer.
@Tag("daemons")
class ClusterMigrationTest {

  private static final String GUIDE = "docs/guides/migrating-from-ipfs-cluster.md";
  private static final int HOSTS = 3;
  private static final JsonMapper JSON = new JsonMapper();

  @Test
  void theGuideLosesNoPinAndFetchesNothingAgain(@TempDir Path directory) throws Exception {
    IpfsCluster.assumeInstalled();
    LoopbackNamespace.run(Migration.class, directory);
  }

  /// The part of the test that runs in the namespace. Its processes end with the namespace.
  static final class Migration {

    private final Http rest = IpfsCluster.http(0, 9094);
    private final Http pinning = IpfsCluster.http(0, 9097);
    private final List<Kubo> daemons = IpfsCluster.daemons(HOSTS);
    private final IpfsCluster cluster;
    private final List<Process> agents = new ArrayList<>();
    private int commands;

    private Migration(Path directory) throws Exception {
      cluster = new IpfsCluster("migration", directory, daemons);
      for (int host = 0; host < HOSTS; host++) {
        install(host, "pinfold", PinfoldCommand.of(List.of()).command());
        // The client's default address is that of the first host.
        install(
            host,
            "ipfs-cluster-ctl",
            List.of(
                "env",
                "PATH=" + System.getenv("PATH"),
                "ipfs-cluster-ctl",
                "--host",
                IpfsCluster.address(host, 9094)));
      }
    }

    public static void main(String[] arguments) throws Exception {
      new Migration(Path.of(arguments[0])).run();
    }

    private void run() throws Exception {
      cluster.start();
      cluster.awaitMetrics(rest);
      String storedId = addVariedPins();
      String keptRoot = addSharded(1);
      Set<String> others = settled().keySet();
      String removedRoot = addSharded(2);
      Set<String> parts = new TreeSet<>(settled().keySet());
      parts.removeAll(others);
      assertTrue(parts.size() > 4, parts::toString);
      Map<String, JsonNode> original = settled();
      List<Long> received = blocksReceived();

      List<ClusterWriter> writers =
          IntStream.range(0, HOSTS)
              .mapToObj(host -> new ClusterWriter(host, IpfsCluster.http(host, 9094)))
              .toList();
      Guide guide = new Guide(GUIDE, "Migrating a running cluster");
      Process server = migrate(guide, writers);
      guide.assertFinished();

      Map<String, String> names = new TreeMap<>();
      original.forEach((cid, pin) -> names.put(cid, pin.path("name").asText()));
      for (ClusterWriter writer : writers) {
        writer.switchTo(rest);
        writer.awaitWrites(20);
        names.putAll(writer.stop());
      }
      Map<String, JsonNode> migrated = settled();
      Map<String, String> found = new TreeMap<>();
      migrated.forEach((cid, pin) -> found.put(cid, pin.path("name").asText()));
      assertEquals(names, found);
      original.forEach((cid, pin) -> assertEquals(pin, migrated.get(cid)));

      // What clients have stored still works.
      assertEquals(
          "pinned", pinning.get("/pins/" + storedId).expect(200).json().path("status").asText());
      pinning.delete("/pins/" + storedId).expect(202);
      assertEquals(
          List.of("sharded", "sharded", "sharded"),
          rest.get("/pins/" + keptRoot).json().findValuesAsText("status"));
      rest.delete("/pins/" + removedRoot).expect(200);
      migrated.keySet().removeAll(parts);
      migrated.remove(storedId);
      assertEquals(migrated, settled());

      rollBack(server);
      // IPFS Cluster stores whole seconds.
      for (JsonNode pin : migrated.values()) {
        String timestamp = pin.path("timestamp").asText();
        ((ObjectNode) pin).put("timestamp", timestamp.replaceFirst("\\.\\d+", ""));
      }
      Await.until(
          "all peers have the pinset", () -> pinset(2).size(), size -> size == migrated.size());
      Map<String, JsonNode> returned = pinset(2);
      migrated.forEach((cid, pin) -> assertEquals(pin, returned.get(cid)));
      assertEquals(migrated, settled());
      assertEquals(received, blocksReceived());
    }

    /// @return the server
    private Process migrate(Guide guide, List<ClusterWriter> writers) throws Exception {
      run(0, guide.next("pinfold init"));
      Process hidden = startServer(guide.next("pinfold serve"));
      Process copying = start(0, guide.next("pinfold import"));
      Path log = log(commands);
      Await.until(
          "two rounds have finished",
          () -> Files.readString(log),
          text -> text.split("imported", -1).length > 2);
      for (ClusterWriter writer : writers) {
        writer.awaitWrites(20);
      }

      cluster.close();
      List<Process> peers = startPeers(guide.next("ipfs-cluster-service daemon"));
      String checksum = guide.next("sha256sum");
      Await.until(
          "the peers agree",
          () -> List.of(run(0, checksum), run(1, checksum), run(2, checksum)),
          sums -> Set.copyOf(sums).size() == 1);
      Map<String, JsonNode> frozen = pinset(0);
      copying.destroy();
      assertEquals(0, copying.waitFor(), Files.readString(log));
      String summary =
          "%,d pins identical, 0 different, 0 only in the source, 0 only in Pinfold"
              .formatted(frozen.size());
      assertTrue(Files.readString(log).contains(summary), Files.readString(log));

      run(0, guide.next("pinfold token create"));
      String agent = guide.next("pinfold agent");
      for (int host = 0; host < HOSTS; host++) {
        Files.copy(cluster.home(0).resolve("join.token"), cluster.home(host).resolve("join.token"));
        Files.copy(
            cluster.home(0).resolve("pinfold-server/authority.pem"),
            cluster.home(host).resolve("authority.pem"));
        agents.add(start(host, agent));
      }
      String list = guide.next("pinfold peer ls");
      Await.until(
          "all agents have joined",
          () -> run(0, list),
          text -> List.of("peer0", "peer1", "peer2").stream().allMatch(text::contains));
      Await.until(
          "every pin has the peers and fields that it had",
          () -> differences(frozen, byCid(run(0, "pinfold export")), writers),
          List::isEmpty);

      stop(peers);
      stop(List.of(hidden));
      return startServer(guide.next("pinfold serve"));
    }

    /// A pin that moved between two rounds of the import keeps the peers that confirm it first, so
    /// only the number of its peers is preserved.
    private static List<String> differences(
        Map<String, JsonNode> source, Map<String, JsonNode> copy, List<ClusterWriter> writers) {
      assertEquals(source.keySet(), copy.keySet());
      List<String> differences = new ArrayList<>();
      source.forEach(
          (cid, expected) -> {
            JsonNode actual = copy.get(cid);
            boolean mayHaveMoved = writers.stream().anyMatch(each -> each.hasPinnedAgain(cid));
            if (mayHaveMoved
                ? !withPeerCount(expected).equals(withPeerCount(actual))
                : !expected.equals(actual)) {
              differences.add(expected + " became " + actual);
            }
          });
      return differences;
    }

    private static JsonNode withPeerCount(JsonNode pin) {
      return pin.<ObjectNode>deepCopy().put("allocations", pin.path("allocations").size());
    }

    private void rollBack(Process server) throws Exception {
      stop(agents);
      stop(List.of(server));
      Guide migration = new Guide(GUIDE, "Migrating a running cluster");
      migration.next("pinfold init");
      Process hidden = startServer(migration.next("pinfold serve"));
      Guide guide = new Guide(GUIDE, "Rolling back");
      run(0, guide.next("pinfold export"));
      String cleanup = guide.next("state cleanup");
      for (int host = 0; host < HOSTS; host++) {
        run(host, cleanup);
      }
      run(0, guide.next("state import"));
      stop(List.of(hidden));
      startPeers(guide.next("ipfs-cluster-service daemon"));
      guide.assertFinished();
    }

    // ---- the old cluster's content

    /// @return a request ID of the Pinning Service API
    private String addVariedPins() throws Exception {
      List<String> options =
          List.of(
              "name=everywhere",
              "replication=1&name=" + "n".repeat(2_000),
              "replication=2&meta-" + "k".repeat(300) + "=v&expire-in=24h",
              "replication-min=1&replication-max=2&name=%C3%A9%22",
              "replication=1&mode=direct",
              "replication=1&origins=" + daemons.getLast().swarmAddress());
      for (int i = 0; i < 4 * options.size(); i++) {
        rest.post("/pins/" + content(i) + "?" + options.get(i % options.size())).expect(200);
      }
      rest.post("/pins/" + content(100) + "?pin-update=" + content(1)).expect(200);
      ObjectNode large = JSON.createObjectNode().put("cid", content(101));
      ObjectNode metadata =
          large.putObject("meta").put("", "empty").put("long", "v".repeat(100_000));
      IntStream.range(0, 1_500).forEach(i -> metadata.put("key" + i, "value"));
      pinning.post("/pins", large.toString()).expect(200);
      return pinning
          .post("/pins", "{\"cid\":\"" + content(102) + "\"}")
          .json()
          .path("requestid")
          .asText();
    }

    /// Stores a block on one daemon, so that the other daemons have to fetch it.
    private String content(int number) throws IOException {
      return daemons.get(number % HOSTS).add(("content " + number).getBytes(UTF_8));
    }

    /// Adds a file in several shards, without a name, and returns its root.
    private String addSharded(int seed) throws Exception {
      String text =
          new Random(seed)
              .ints(50_000, 'a', 'z')
              .mapToObj(Character::toString)
              .collect(Collectors.joining());
      return rest
          .with("Content-Type", "multipart/form-data; boundary=edge")
          .send(
              "POST",
              "/add?shard=true&shard-size=15000&chunker=size-5000&replication=1",
              "--edge\r\nContent-Disposition: form-data; name=\"file\"; filename=\"big\"\r\n\r\n"
                  + text
                  + "\r\n--edge--\r\n")
          .expect(200)
          .lines()
          .stream()
          .filter(added -> added.path("name").asText().equals("big"))
          .findAny()
          .orElseThrow()
          .path("cid")
          .asText();
    }

    // ---- observations

    private Map<String, JsonNode> pinset(int host) throws Exception {
      return byCid(IpfsCluster.http(host, 9094).get("/allocations?filter=all").body());
    }

    private static Map<String, JsonNode> byCid(String listing) throws IOException {
      Map<String, JsonNode> pins = new TreeMap<>();
      for (String line : listing.lines().toList()) {
        JsonNode pin = JSON.readTree(line);
        // The order of allocations means nothing.
        Set<String> peers = new TreeSet<>();
        pin.path("allocations").forEach(peer -> peers.add(peer.asText()));
        peers.forEach(((ObjectNode) pin).putArray("allocations")::add);
        pins.put(pin.path("cid").asText(), pin);
      }
      return pins;
    }

    /// Waits until each daemon pins exactly what is allocated to it, and returns the pinset.
    private Map<String, JsonNode> settled() throws Exception {
      for (int host = 0; host < HOSTS; host++) {
        Kubo daemon = daemons.get(host);
        String peer = cluster.ids().get(host);
        Await.until(
            "daemon " + host + " holds its pins", () -> mismatches(daemon, peer), Set::isEmpty);
      }
      return pinset(0);
    }

    private Set<String> mismatches(Kubo daemon, String peer) throws Exception {
      Set<String> mismatches = new HashSet<>(daemon.pins());
      pinset(0)
          .forEach(
              (cid, pin) -> {
                boolean allocated =
                    pin.path("replication_factor_min").asInt() < 0
                        || pin.path("allocations").toString().contains(peer);
                if (allocated && !mismatches.remove(cid)) {
                  mismatches.add(cid);
                }
              });
      return mismatches;
    }

    private List<Long> blocksReceived() throws Exception {
      List<Long> counts = new ArrayList<>();
      for (Kubo daemon : daemons) {
        counts.add(
            Http.at(daemon.api())
                .post("/api/v0/bitswap/stat")
                .json()
                .required("BlocksReceived")
                .asLong());
      }
      assertFalse(counts.contains(0L), counts::toString);
      return counts;
    }

    // ---- the hosts

    private void install(int host, String name, List<String> command) throws IOException {
      Path script = Files.createDirectories(cluster.home(host).resolve("bin")).resolve(name);
      Files.writeString(script, "#!/bin/sh\nexec '" + String.join("' '", command) + "' \"$@\"\n");
      Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    private ProcessBuilder shell(int host, String script) {
      Path home = cluster.home(host);
      ProcessBuilder shell =
          new ProcessBuilder("bash", "-o", "pipefail", "-c", script.replace("SERVER", "127.0.0.1"));
      shell.environment().clear();
      shell.environment().put("HOME", home.toString());
      shell.environment().put("LC_ALL", "C.UTF-8");
      shell
          .environment()
          .put("PATH", home.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
      return shell.directory(home.toFile());
    }

    private String run(int host, String script) throws Exception {
      return Programs.run(shell(host, script)).orFail().output();
    }

    private Process start(int host, String command) throws IOException {
      return shell(host, "exec env " + command)
          .redirectErrorStream(true)
          .redirectOutput(log(++commands).toFile())
          .start();
    }

    private static Path log(int command) throws IOException {
      return Folders.target("servers").resolve("migration-" + command + ".log");
    }

    private Process startServer(String command) throws Exception {
      Process server = start(0, command);
      Path log = log(commands);
      Await.until(
          "the server is ready",
          () -> {
            assertTrue(server.isAlive(), Files.readString(log));
            return start(0, "pinfold wait --timeout 0").waitFor() == 0;
          });
      return server;
    }

    private List<Process> startPeers(String command) throws Exception {
      List<Process> peers = new ArrayList<>();
      for (int host = 0; host < HOSTS; host++) {
        peers.add(start(host, command));
        IpfsCluster.awaitListening(host, peers.getLast());
      }
      return peers;
    }

    private static void stop(List<Process> processes) {
      processes.forEach(Process::destroy);
      processes.forEach(process -> process.onExit().join());
    }
  }
}
