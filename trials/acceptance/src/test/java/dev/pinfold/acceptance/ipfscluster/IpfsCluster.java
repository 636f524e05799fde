package dev.pinfold.acceptance.ipfscluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.systems.Kubo;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A real IPFS Cluster with one peer per daemon. Peer `i` listens on the default ports of the
/// address `127.0.0.(i + 1)`.
///
/// IPFS Cluster searches the local network for a router, and no option prevents that. It therefore
/// starts only in a [LoopbackNamespace].
final class IpfsCluster implements AutoCloseable {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String SERVICE = "ipfs-cluster-service";
  private static final String SECRET = "ab".repeat(32);

  private final String name;
  private final Path directory;
  private final List<String> ids = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  /// Skips the calling test unless IPFS Cluster and Kubo are available.
  static void assumeInstalled() throws IOException {
    for (String program : List.of(SERVICE, "ipfs-cluster-ctl")) {
      assumeTrue(
          Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
              .anyMatch(entry -> Files.isExecutable(Path.of(entry, program))),
          "This test needs IPFS Cluster 1.1.6. Put `" + program + "` on the PATH.");
    }
    Kubo.program();
  }

  /// Starts daemons that are connected to each other.
  static List<Kubo> daemons(int count) throws IOException {
    List<Kubo> daemons = new ArrayList<>();
    while (daemons.size() < count) {
      Kubo daemon = Kubo.start();
      for (Kubo other : daemons) {
        daemon.connect(other);
      }
      daemons.add(daemon);
    }
    return List.copyOf(daemons);
  }

  /// Configures the peers without starting them.
  ///
  /// @param name the prefix of their logs in `target/servers`
  IpfsCluster(String name, Path directory, List<Kubo> daemons) throws Exception {
    LoopbackNamespace.require();
    this.name = name;
    this.directory = directory;
    for (int i = 0; i < daemons.size(); i++) {
      Files.createDirectories(home(i));
      Programs.run(service(i, Map.of("CLUSTER_SECRET", SECRET), "init")).orFail();
      int peer = i;
      String daemon = "/ip4/127.0.0.1/tcp/" + daemons.get(i).api().getPort();
      configure(peer, config -> isolate(peer, daemon, config));
      ids.add(JSON.readTree(file(i, "identity.json")).path("id").asText());
    }
  }

  private void isolate(int peer, String daemon, ObjectNode config) {
    ObjectNode cluster = config.withObject("/cluster");
    cluster.put("peername", "peer" + peer).put("mdns_interval", "0s");
    cluster.put("listen_multiaddress", address(peer, 9096));
    ArrayNode others = cluster.putArray("peer_addresses");
    for (int other = 0; other < peer; other++) {
      others.add(address(other, 9096) + "/p2p/" + ids.get(other));
    }
    // Short intervals let the peers find each other's metrics and changes soon after a start.
    cluster.put("monitor_ping_interval", "5s");
    // A peer fails an update whose source it unpins at the same time, and retries it only then.
    cluster.put("pin_recover_interval", "5s");
    config.withObject("/consensus/crdt").put("rebroadcast_interval", "2s");
    config.path("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "10s"));
    config.withObject("/api/restapi").put("http_listen_multiaddress", address(peer, 9094));
    config.withObject("/api/pinsvcapi").put("http_listen_multiaddress", address(peer, 9097));
    config
        .withObject("/api/ipfsproxy")
        .put("listen_multiaddress", address(peer, 9095))
        .put("node_multiaddress", daemon);
    config.withObject("/ipfs_connector/ipfshttp").put("node_multiaddress", daemon);
  }

  /// Edits a peer's `service.json`.
  void configure(int peer, Consumer<ObjectNode> edit) throws IOException {
    ObjectNode config = (ObjectNode) JSON.readTree(file(peer, "service.json"));
    edit.accept(config);
    JSON.writeValue(file(peer, "service.json"), config);
  }

  /// Returns the home directory of the user who runs a peer.
  Path home(int peer) {
    return directory.resolve("host" + peer);
  }

  private File file(int peer, String fileName) {
    return home(peer).resolve(".ipfs-cluster").resolve(fileName).toFile();
  }

  static String address(int peer, int port) {
    return "/ip4/127.0.0." + (peer + 1) + "/tcp/" + port;
  }

  static Http http(int peer, int port) {
    return Http.at(URI.create("http://127.0.0." + (peer + 1) + ":" + port));
  }

  List<String> ids() {
    return List.copyOf(ids);
  }

  private ProcessBuilder service(int peer, Map<String, String> environment, String command) {
    ProcessBuilder service = new ProcessBuilder(SERVICE, command);
    service.environment().keySet().removeIf(key -> key.matches("(IPFS_)?CLUSTER_.*"));
    service.environment().putAll(environment);
    service.environment().put("HOME", home(peer).toString());
    return service;
  }

  /// Starts all peers, and waits until their Pinning Service APIs respond.
  void start() throws Exception {
    for (int i = 0; i < ids.size(); i++) {
      File log = Folders.target("servers").resolve(name + "-cluster-" + i + ".log").toFile();
      processes.add(
          service(i, Map.of(), "daemon").redirectErrorStream(true).redirectOutput(log).start());
      awaitListening(i, processes.getLast());
    }
  }

  static void awaitListening(int peer, Process process) throws Exception {
    Await.until(
        "peer " + peer + " listens",
        () -> {
          assertTrue(process.isAlive(), "peer " + peer + " has exited");
          try {
            return http(peer, 9097).get("/health").status() == 204;
          } catch (IOException _) {
            return false;
          }
        });
  }

  /// Waits until the first peer can allocate pins to all peers.
  void awaitMetrics(Http api) throws Exception {
    for (String metric : List.of("ping", "freespace", "pinqueue", "tag:group")) {
      Await.until(
          "all peers have sent " + metric,
          () -> api.get("/monitor/metrics/" + metric).json().size() == ids.size());
    }
  }

  /// Stops all peers with SIGTERM.
  @Override
  public void close() {
    processes.forEach(Process::destroy);
    processes.forEach(process -> process.onExit().join());
    processes.clear();
  }
}
