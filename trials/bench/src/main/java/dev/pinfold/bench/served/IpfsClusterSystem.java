package dev.pinfold.bench.served;

import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.IpfsClusterPeer;
import dev.pinfold.systems.IpfsClusterPeer.Listeners;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A real IPFS Cluster with its default settings (CRDT, Pebble) and one peer per daemon.
final class IpfsClusterSystem implements PinningSystem {

  private final List<IpfsClusterPeer> peers = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  /// Returns why IPFS Cluster cannot run, or null if it can.
  static @Nullable String obstacle() throws IOException {
    Optional<String> missing = IpfsClusterPeer.missingProgram();
    if (missing.isPresent()) {
      return missing.get() + " is not on the PATH";
    }
    if (!IpfsClusterPeer.isNetworkIsolated()) {
      return "IPFS Cluster always searches the local network for a router; run the benchmark as"
          + " unshare -rn sh -c 'ip link set lo up && ./dev bench-pins ipfs-cluster'";
    }
    return null;
  }

  /// Configures and starts the peers.
  ///
  /// @param batching whether Cluster responds before it commits, and commits in batches
  IpfsClusterSystem(Path directory, List<Kubo> daemons, boolean batching)
      throws IOException, InterruptedException {

    for (Kubo daemon : daemons) {
      peers.add(configure(directory.resolve("peer" + peers.size()), daemon, batching));
    }
    start();
    awaitPeers(daemons.size());
  }

  private IpfsClusterPeer configure(Path home, Kubo daemon, boolean batching) throws IOException {
    Listeners listeners =
        new Listeners("127.0.0.1", Ports.free(), Ports.free(), Ports.free(), Ports.free());
    IpfsClusterPeer peer = new IpfsClusterPeer(home, listeners, daemon, peers);
    if (batching) {
      peer.configure(
          config ->
              config
                  .withObject("/consensus/crdt/batching")
                  .put("max_batch_size", 500)
                  .put("max_batch_age", "1s"));
    }
    return peer;
  }

  private static File log(IpfsClusterPeer peer) {
    return peer.data().resolveSibling("service.log").toFile();
  }

  private static Process service(IpfsClusterPeer peer, String... words) throws IOException {
    return ServerProcess.track(
        peer.command(words).redirectOutput(ProcessBuilder.Redirect.appendTo(log(peer))).start());
  }

  private void start() throws IOException {
    for (IpfsClusterPeer peer : peers) {
      Process process = service(peer, "daemon");
      processes.add(process);
      PinningPart.await(
          2,
          () -> {
            if (!process.isAlive()) {
              throw new IllegalStateException("IPFS Cluster exited; see " + log(peer));
            }
            try {
              return RawHttp.ask(peer.listeners().api(), "GET", "/id", "", "").status() == 200;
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
    return peers.getFirst().listeners().api();
  }

  @Override
  public int pinningPort() {
    return peers.getFirst().listeners().pinning();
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
    return peers.getFirst().data();
  }

  @Override
  public double importState(Path file) throws IOException, InterruptedException {
    stop();
    long start = System.nanoTime();
    if (service(peers.getFirst(), "state", "import", "-f", file.toString()).waitFor() != 0) {
      throw new IllegalStateException("the state import failed; see " + log(peers.getFirst()));
    }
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
    return new ProcessBuilder(
        IpfsClusterPeer.CTL,
        "--host",
        peers.getFirst().listeners().multiaddress(clusterPort()),
        "pin",
        "ls",
        cid);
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
