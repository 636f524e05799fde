package dev.pinfold.bench.served;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A real IPFS Cluster with its default settings (CRDT, Pebble) and one peer per daemon.
final class IpfsClusterSystem implements PinningSystem {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String SERVICE = "ipfs-cluster-service";
  private static final String CTL = "ipfs-cluster-ctl";

  private record Peer(Path home, String id, int api, int pinning, int swarm) {}

  private final List<Peer> peers = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  /// Returns why IPFS Cluster cannot run, or null if it can.
  static @Nullable String obstacle() throws IOException {
    for (String program : List.of(SERVICE, CTL)) {
      if (Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
          .noneMatch(entry -> Files.isExecutable(Path.of(entry, program)))) {
        return program + " is not on the PATH";
      }
    }
    for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
      if (!each.isLoopback() && each.isUp()) {
        return "IPFS Cluster always searches the local network for a router; run the benchmark as"
            + " unshare -rn sh -c 'ip link set lo up && ./dev bench-pins ipfs-cluster'";
      }
    }
    return null;
  }

  /// Configures and starts the peers.
  ///
  /// @param batching whether Cluster responds before it commits, and commits in batches
  IpfsClusterSystem(Path directory, List<Kubo> daemons, boolean batching)
      throws IOException, InterruptedException {
    String obstacle = obstacle();
    if (obstacle != null) {
      throw new IllegalStateException(obstacle);
    }
    for (Kubo daemon : daemons) {
      peers.add(configure(directory.resolve("peer" + peers.size()), daemon, batching));
    }
    start();
    awaitPeers(daemons.size());
  }

  private Peer configure(Path home, Kubo daemon, boolean batching)
      throws IOException, InterruptedException {
    Files.createDirectories(home);
    run(home, "init");
    int[] ports = ServerProcess.freePorts(4);
    File file = home.resolve("service.json").toFile();
    ObjectNode config = (ObjectNode) JSON.readTree(file);
    ObjectNode cluster = config.withObject("/cluster");
    cluster.put("mdns_interval", "0s").put("listen_multiaddress", address(ports[2]));
    ArrayNode others = cluster.putArray("peer_addresses");
    peers.forEach(other -> others.add(address(other.swarm()) + "/p2p/" + other.id()));
    String kubo = address(daemon.api().getPort());
    config.withObject("/api/restapi").put("http_listen_multiaddress", address(ports[0]));
    config.withObject("/api/pinsvcapi").put("http_listen_multiaddress", address(ports[1]));
    config
        .withObject("/api/ipfsproxy")
        .put("listen_multiaddress", address(ports[3]))
        .put("node_multiaddress", kubo);
    config.withObject("/ipfs_connector/ipfshttp").put("node_multiaddress", kubo);
    if (batching) {
      config
          .withObject("/consensus/crdt/batching")
          .put("max_batch_size", 500)
          .put("max_batch_age", "1s");
    }
    JSON.writeValue(file, config);
    String id = JSON.readTree(home.resolve("identity.json").toFile()).path("id").asText();
    return new Peer(home, id, ports[0], ports[1], ports[2]);
  }

  private static String address(int port) {
    return "/ip4/127.0.0.1/tcp/" + port;
  }

  private static Process service(Path home, String... words) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(SERVICE, "-c", home.toString());
    builder.command().addAll(List.of(words));
    builder.environment().put("CLUSTER_SECRET", "ab".repeat(32));
    File log = home.resolveSibling(home.getFileName() + ".log").toFile();
    return ServerProcess.track(
        builder
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
            .start());
  }

  private static void run(Path home, String... words) throws IOException, InterruptedException {
    if (service(home, words).waitFor() != 0) {
      throw new IllegalStateException(SERVICE + " " + words[0] + " failed; see " + home + ".log");
    }
  }

  private void start() throws IOException {
    for (Peer peer : peers) {
      Process process = service(peer.home(), "daemon");
      processes.add(process);
      PinningPart.await(
          2,
          () -> {
            if (!process.isAlive()) {
              throw new IllegalStateException(SERVICE + " exited; see " + peer.home() + ".log");
            }
            try {
              return RawHttp.ask(peer.api(), "GET", "/id", "", "").status() == 200;
            } catch (ConnectException _) {
              return false;
            }
          });
    }
  }

  String firstPeer() {
    return peers.getFirst().id();
  }

  @Override
  public int clusterPort() {
    return peers.getFirst().api();
  }

  @Override
  public int pinningPort() {
    return peers.getFirst().pinning();
  }

  @Override
  public String pinningToken() {
    return "";
  }

  @Override
  public List<ProcessHandle> processes() {
    return processes.stream().map(Process::toHandle).toList();
  }

  @Override
  public Path data() {
    return peers.getFirst().home();
  }

  @Override
  public double importState(Path file) throws IOException, InterruptedException {
    stop();
    long start = System.nanoTime();
    run(data(), "state", "import", "-f", file.toString());
    return (System.nanoTime() - start) / 1e9;
  }

  @Override
  public double restart() throws IOException, InterruptedException {
    stop();
    long start = System.nanoTime();
    start();
    return (System.nanoTime() - start) / 1e9;
  }

  @Override
  public ProcessBuilder showPin(String cid) {
    return new ProcessBuilder(CTL, "--host", address(clusterPort()), "pin", "ls", cid);
  }

  /// A peer can hang while it shuts down, so the signal is repeated.
  private void stop() throws InterruptedException {
    for (Process process : processes) {
      do {
        process.destroy();
      } while (!process.waitFor(20, TimeUnit.SECONDS));
    }
    processes.clear();
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
