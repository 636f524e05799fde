package dev.pinfold.bench.served;

import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// Counts the work lookups of waiting peers, with and without new pins. Each pin is allocated to
/// two peers, which report it as pinned immediately.
final class WakingPart {

  private static final double PINS_A_SECOND = 100;

  /// The server checks a peer's queue once more, a second after its last assignment.
  private static final Duration TIME_UNTIL_IDLE = Duration.ofSeconds(2);

  private final Plan plan;
  private final Report report;

  WakingPart(Plan plan, Report report) {
    this.plan = plan;
    this.report = report;
  }

  void run(Path data, int peers) throws Exception {
    List<String> ids = IntStream.range(0, peers).mapToObj(peer -> "peer-" + peer).toList();
    try (ServerProcess server = ServerProcess.start(plan, data);
        SimulatedPeers agents = SimulatedPeers.working(List.of(server), ids, Duration.ZERO)) {
      post(server);
      Thread.sleep(TIME_UNTIL_IDLE);
      measure(server, agents, peers);
    }
    PinSets.delete(data);
  }

  private void measure(ServerProcess server, SimulatedPeers agents, int peers) throws Exception {
    Duration time = plan.phase();
    report.begin();
    double before = lookUps(server);
    long processor = server.processorNanos();
    Thread.sleep(time);
    double share = 100.0 * (server.processorNanos() - processor) / time.toNanos();
    double idle = lookUps(server) - before;
    report.figure(
        Part.WAKING,
        peers + " peers, no pins: lookups per peer",
        0,
        idle / peers / time.toSeconds(),
        "/s",
        null,
        Report.print(share) + " % of a core");
    long done = agents.assignments();
    post(server);
    Thread.sleep(TIME_UNTIL_IDLE);
    done = agents.assignments() - done;
    report.figure(
        Part.WAKING,
        peers + " peers: lookups per assignment",
        done,
        (lookUps(server) - before - idle) / done,
        "",
        null,
        "including idle peers");
  }

  private void post(ServerProcess server) throws IOException, InterruptedException {
    OpenLoop loop = new OpenLoop(server.clusterPort(), 8, PINS_A_SECOND, plan.phase());
    if (loop.run(Posts.fresh(Posts.CLUSTER, "")).failed() > 0) {
      throw new IllegalStateException("pins were rejected");
    }
  }

  private static double lookUps(ServerProcess server) throws IOException {
    return server
        .scrape()
        .value("pinfold_store_operation_seconds_count{operation=\"work\",outcome=\"ok\"}");
  }
}
