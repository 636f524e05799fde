package dev.pinfold.bench.endurance;

import dev.pinfold.bench.Crew;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.LocalContent;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.Schedule;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.HdrHistogram.Histogram;

/// Measures this build relative to another one. Each build loads its own store and starts through
/// its own `launch.sh`. The builds take turns, because the machine's speed varies.
record BuildComparison(Plan plan, Plan baseline, Report report) {

  private static final double DEFAULT_RATE = 395;
  private static final double MIB = 1 << 20;
  private static final int TURNS_PER_MINUTE = 4;

  /// Compares a restart, a short command and the memory of an idle server.
  void startup() throws Exception {
    Path ours = prepare(plan);
    Path theirs = prepare(baseline);
    inTurn("restart, seconds", 5, () -> restart(plan, ours), () -> restart(baseline, theirs));
    try (ServerProcess server = ServerProcess.start(plan, ours);
        ServerProcess other = ServerProcess.start(baseline, theirs)) {
      // A server scans its pins after a start.
      Thread.sleep(plan.phase());
      memory("idle server", server, other);
      inTurn("pin ls CID, ms", 15, () -> showPin(plan, server), () -> showPin(baseline, other));
    }
  }

  private Path prepare(Plan build) throws IOException, InterruptedException {
    ServerProcess.archiveClasses(build);
    PinSets sets = new PinSets(build, report);
    return sets.copy(sets.loadedOnly(build.pins()), "start");
  }

  private static double restart(Plan build, Path data) throws IOException {
    try (ServerProcess server = ServerProcess.launch(build, data)) {
      return server.await(server.adminPort(), "/health/ready") / 1e9;
    }
  }

  private static double showPin(Plan build, ServerProcess server)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    ServerProcess.run(
        build, "pin", "ls", PinLines.cid(7), "--host", "http://127.0.0.1:" + server.clusterPort());
    return (System.nanoTime() - start) / 1e6;
  }

  /// Compares the agents after a burst of pins whose content the daemon has.
  void agents() throws IOException, InterruptedException {
    int pins = plan.quick() ? 500 : 3_000;
    AgentCost ours = agent(plan, pins);
    AgentCost theirs = agent(baseline, pins);
    ratio(
        "agent, CPU seconds for its start and " + pins + " pins", ours.seconds(), theirs.seconds());
    ratio("agent, resident MiB", ours.mebibytes(), theirs.mebibytes());
  }

  private record AgentCost(double seconds, double mebibytes) {}

  private AgentCost agent(Plan build, int pins) throws IOException, InterruptedException {
    PinSets sets = new PinSets(build, report);
    try (Kubo daemon = Kubo.start();
        ServerProcess server = ServerProcess.start(build, sets.empty("agent"))) {
      Process agent = ServerProcess.startAgent(build, List.of(server), daemon.api(), daemon.id());
      try {
        List<String> cids = new LocalContent(daemon, sets.empty("files")).add(pins);
        String peer = "/v1/peers/" + daemon.id();
        Await.until(
            "the agent",
            () -> RawHttp.ask(server.adminPort(), "GET", peer, "", "").status() == 200);
        int clients = 16;
        Crew.run(
            clients,
            (member, _) -> {
              try (Client client = Client.cluster(List.of(server))) {
                for (int i = member; i < pins; i += clients) {
                  client.call("POST", "/pins/" + cids.get(i) + "?replication=1", "");
                }
              }
            });
        Await.until(
            "the pins", () -> server.scrape().sum("pinfold_placements{status=\"pinned\"}") == pins);
        return new AgentCost(
            agent.info().totalCpuDuration().orElseThrow().toMillis() / 1e3,
            ServerProcess.memoryBytes(agent, "VmRSS") / MIB);
      } finally {
        agent.destroyForcibly().waitFor();
      }
    }
  }

  /// Compares the servers under the workload at a fixed rate. A server's CPU time includes the
  /// other build's turns, in which it finishes its background work.
  void mixedLoad(Testbed ours, int minutes) throws IOException, InterruptedException {
    double rate = Objects.requireNonNullElse(plan.rate(), DEFAULT_RATE);
    Duration turn = Duration.ofSeconds(plan.quick() ? 1 : 60 / TURNS_PER_MINUTE);
    try (Testbed theirs = new Testbed(baseline, false, false, report)) {
      for (Testbed bed : List.of(ours, theirs)) {
        report.note("warming up");
        bed.burst(turn.multipliedBy(3));
        bed.generator.takeLatencies();
        // These depend on the number of pins, and are not a cost of requests.
        Await.until(
            "the sweeps for the new peers",
            () -> bed.deployment.scrapeLeader().sum("pinfold_sweeps_pending") == 0);
      }
      ServerProcess server = ours.deployment.servers().getFirst();
      ServerProcess other = theirs.deployment.servers().getFirst();
      long before = server.processorNanos();
      long otherBefore = other.processorNanos();
      for (int i = 0; i < minutes * TURNS_PER_MINUTE; i++) {
        for (Testbed bed : List.of(ours, theirs)) {
          bed.generator.run(Schedule.fromNow(rate, turn), () -> false);
          bed.awaitBacklogs();
        }
      }
      Histogram micros = latencies(ours);
      Histogram otherMicros = latencies(theirs);
      ratio(
          "CPU ms per mixed request at " + Report.print(rate) + "/s",
          (server.processorNanos() - before) / 1e6 / micros.getTotalCount(),
          (other.processorNanos() - otherBefore) / 1e6 / otherMicros.getTotalCount());
      ratio(
          "p99 of mixed requests, ms",
          micros.getValueAtPercentile(99) / 1e3,
          otherMicros.getValueAtPercentile(99) / 1e3);
      memory("loaded server", server, other);
    }
  }

  private static Histogram latencies(Testbed bed) {
    Histogram all = new Histogram(2);
    bed.generator.takeLatencies().values().forEach(all::add);
    return all;
  }

  private void memory(String subject, ServerProcess ours, ServerProcess theirs) throws IOException {
    ratio(
        subject + ", resident MiB",
        ours.memoryBytes("VmRSS") / MIB,
        theirs.memoryBytes("VmRSS") / MIB);
    ratio(
        subject + ", MiB without mapped files",
        ours.memoryBytes("RssAnon") / MIB,
        theirs.memoryBytes("RssAnon") / MIB);
  }

  private void inTurn(String work, int rounds, InTurn.Way ours, InTurn.Way theirs)
      throws Exception {
    List<Double> medians = report.medians(plan.quick() ? 1 : rounds, List.of(ours, theirs));
    ratio(work, medians.get(0), medians.get(1));
  }

  private void ratio(String work, double ours, double theirs) {
    String note = Report.print(ours) + " against " + Report.print(theirs);
    report.figure(() -> "builds", work, plan.pins(), ours / theirs, "times", null, note);
  }
}
