package dev.pinfold.bench.endurance;

import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.util.List;

/// A Kubo daemon with a gateway, and an agent that scrubs it continuously.
record KuboHost(String peer, Kubo daemon, Process agent) implements AutoCloseable {

  /// The storage class of these hosts, and the value of their tag `kind`.
  static final String CLASS = "real";

  /// Returns when the servers know the daemon.
  static KuboHost start(Plan plan, List<ServerProcess> servers, String peer)
      throws IOException, InterruptedException {
    Kubo daemon = Kubo.startWithGateway();
    Process agent =
        ServerProcess.startAgent(
            plan, servers, daemon.api(), peer, "--scrub=60", "--tag=kind=" + CLASS);
    KuboHost host = new KuboHost(peer, daemon, agent);
    try (Client admin = Client.admin(servers)) {
      byte[] status = RawHttp.request("GET", host.path(), "", "");
      Await.until("the agent of " + peer, () -> admin.send(status).body().contains(daemon.id()));
      // Otherwise the first pass starts after an hour.
      admin.call("POST", host.path() + "/scrub", "");
    }
    return host;
  }

  /// Returns the path of the peer in the admin API.
  String path() {
    return "/v1/peers/" + peer;
  }

  void kill() {
    agent.destroyForcibly().onExit().join();
    daemon.kill();
  }

  @Override
  public void close() throws IOException {
    kill();
    daemon.close();
  }
}
