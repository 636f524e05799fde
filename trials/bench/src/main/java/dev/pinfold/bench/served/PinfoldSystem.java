package dev.pinfold.bench.served;

import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A Pinfold server with one agent per daemon. As in IPFS Cluster, pins go to all peers by default.
final class PinfoldSystem implements PinningSystem {

  private static final String[] ALL_PEERS = {
    "--set", "replication.min=-1", "--set", "replication.max=-1"
  };

  private final Plan plan;
  private final Path data;
  private final List<Process> agents = new ArrayList<>();
  private ServerProcess server;

  /// Starts the server and the agents. The first agent gets the id `firstPeer`.
  PinfoldSystem(Plan plan, Path data, List<Kubo> daemons, String firstPeer) throws IOException {
    this.plan = plan;
    this.data = data;
    this.server = ServerProcess.start(plan, data, ALL_PEERS);
    for (Kubo daemon : daemons) {
      agents.add(
          ServerProcess.startAgent(
              plan, List.of(server), daemon.api(), agents.isEmpty() ? firstPeer : daemon.id()));
    }
    awaitPeers(daemons.size());
  }

  /// Starts a server that runs the daemon's agent itself.
  PinfoldSystem(Plan plan, Path data, Kubo daemon) throws IOException {
    this.plan = plan;
    this.data = data;
    String[] options =
        Stream.concat(Stream.of(ALL_PEERS), Stream.of("--ipfs=" + daemon.api()))
            .toArray(String[]::new);
    this.server = ServerProcess.start(plan, data, options);
    awaitPeers(1);
  }

  @Override
  public int clusterPort() {
    return server.clusterPort();
  }

  @Override
  public int pinningPort() {
    return server.pinningPort();
  }

  @Override
  public String pinningToken() throws IOException {
    return server.token("cluster");
  }

  @Override
  public List<ProcessHandle> processes() {
    return Stream.concat(Stream.of(server.handle()), agents.stream().map(Process::toHandle))
        .toList();
  }

  @Override
  public Path data() {
    return data;
  }

  @Override
  public double importState(Path file) throws IOException, InterruptedException {
    long start = System.nanoTime();
    ServerProcess.run(
        plan, "import", file.toString(), "--admin", "http://127.0.0.1:" + server.adminPort());
    return (System.nanoTime() - start) / 1e9;
  }

  @Override
  public double restart() throws IOException {
    server = server.restart();
    return server.await(server.adminPort(), "/health/ready") / 1e9;
  }

  @Override
  public ProcessBuilder showPin(String cid) {
    return new ProcessBuilder(
        plan.launcher().toString(),
        "pin",
        "ls",
        cid,
        "--host",
        "http://127.0.0.1:" + clusterPort());
  }

  @Override
  public void close() {
    agents.forEach(Process::destroyForcibly);
    agents.forEach(agent -> agent.onExit().join());
    server.close();
  }
}
