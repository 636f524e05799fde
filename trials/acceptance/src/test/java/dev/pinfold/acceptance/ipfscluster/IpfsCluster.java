package dev.pinfold.acceptance.ipfscluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.systems.IpfsClusterPeer;
import dev.pinfold.systems.IpfsClusterPeer.Listeners;
import dev.pinfold.systems.Kubo;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A real IPFS Cluster with one peer per daemon. Peer `i` listens on the default ports of the
/// address `127.0.0.(i + 1)`.
///
/// IPFS Cluster searches the local network for a router, and no option prevents that. It therefore
/// starts only in a `LoopbackNamespace`.
final class IpfsCluster implements AutoCloseable {

  private final String name;
  private final Path directory;
  private final List<IpfsClusterPeer> peers = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  /// Skips the calling test unless IPFS Cluster and Kubo are available.
  static void assumeInstalled() throws IOException {
    Optional<String> missing = IpfsClusterPeer.missingProgram();
    assumeTrue(
        missing.isEmpty(),
        () ->
            "This test needs IPFS Cluster 1.1.6. Put `" + missing.orElseThrow() + "` on the PATH.");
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

    this.name = name;
    this.directory = directory;
    for (int i = 0; i < daemons.size(); i++) {
      Listeners listeners = new Listeners("127.0.0." + (i + 1), 9094, 9095, 9096, 9097);
      peers.add(new IpfsClusterPeer(home(i), listeners, daemons.get(i), peers));
      String peerName = "peer" + i;
      configure(i, config -> tune(peerName, config));
    }
  }

  private static void tune(String peerName, ObjectNode config) {
    ObjectNode cluster = config.withObject("/cluster").put("peername", peerName);
    // Short intervals let the peers find each other's metrics and changes soon after a start.
    cluster.put("monitor_ping_interval", "5s");
    // A peer fails an update whose source it unpins at the same time, and retries it only then.
    cluster.put("pin_recover_interval", "5s");
    config.withObject("/consensus/crdt").put("rebroadcast_interval", "2s");
    config.path("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "10s"));
  }

  /// Edits a peer's `service.json`.
  void configure(int peer, Consumer<ObjectNode> edit) throws IOException {
    peers.get(peer).configure(edit);
  }

  /// Returns the home directory of the user who runs a peer.
  Path home(int peer) {
    return directory.resolve("host" + peer);
  }

  static String address(int peer, int port) {
    return "/ip4/127.0.0." + (peer + 1) + "/tcp/" + port;
  }

  static Http http(int peer, int port) {
    return Http.at(URI.create("http://127.0.0." + (peer + 1) + ":" + port));
  }

  List<String> ids() {
    return peers.stream().map(IpfsClusterPeer::id).toList();
  }

  /// Starts all peers, and waits until their Pinning Service APIs respond.
  void start() throws Exception {
    for (int i = 0; i < peers.size(); i++) {
      File log = Folders.target("servers").resolve(name + "-cluster-" + i + ".log").toFile();
      processes.add(peers.get(i).command("daemon").redirectOutput(log).start());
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

  /// Waits until the first peer can allocate pins to all peers, and every peer sees all others.
  void awaitMetrics(Http api) throws Exception {
    for (String metric : List.of("ping", "freespace", "pinqueue", "tag:group")) {
      Await.until(
          "all peers have sent " + metric,
          () -> api.get("/monitor/metrics/" + metric).json().size() == peers.size());
    }
    Await.until(
        "every peer sees all others",
        () -> api.get("/peers").lines(),
        all ->
            all.size() == peers.size()
                && all.stream()
                    .allMatch(peer -> peer.path("cluster_peers").size() == peers.size()));
  }

  /// Stops all peers with SIGTERM.
  @Override
  public void close() {
    processes.forEach(Process::destroy);
    processes.forEach(process -> process.onExit().join());
    processes.clear();
  }
}
