package dev.pinfold.bench.served;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.bench.Crew;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares a three-member cluster with a standalone server and with etcd for single pins, and
/// follower reads with leader reads. All servers run on this machine, without TLS.
record ClusterPart(Plan plan, PinSets sets, Report report) {

  private static final int CLIENTS = 64;
  private static final int ROUNDS = 3;
  private static final String PIN = "/" + PinLines.cid(1);

  void run() throws Exception {
    int[] ports = ServerProcess.freePorts(3);
    String members =
        "m0=127.0.0.1:" + ports[0] + ",m1=127.0.0.1:" + ports[1] + ",m2=127.0.0.1:" + ports[2];
    try (ServerProcess single = ServerProcess.start(plan, sets.empty("single"));
        ServerProcess leader = member("m0", members);
        ServerProcess second = member("m1", members);
        ServerProcess third = member("m2", members);
        Etcd etcd = new Etcd()) {
      etcd.start(sets.empty("etcd"));
      List<ServerProcess> all = List.of(leader, second, third);
      for (ServerProcess member : all) {
        member.awaitReady();
      }
      try (SimulatedPeers _ = SimulatedPeers.idle(single);
          SimulatedPeers _ = SimulatedPeers.idle(leader)) {
        int bytes =
            RawHttp.ask(
                    leader.clusterPort(),
                    "POST",
                    "/pins" + PIN + "?name=a-name&meta-kind=image&meta-network=main",
                    "",
                    "")
                .orThrow()
                .length();
        writes(single, all, etcd, bytes);
        reads(leader, second);
      }
    }
  }

  private ServerProcess member(String name, String members) throws IOException {
    return ServerProcess.launch(
        plan, sets.empty(name), "--store", "replicated", "--cluster", members, "--member", name);
  }

  private void writes(ServerProcess single, List<ServerProcess> all, Etcd etcd, int bytes)
      throws Exception {
    LongFunction<byte[]> pins = Posts.fresh(Posts.CLUSTER, "");
    List<InTurn.Way> ways =
        new ArrayList<>(
            List.of(
                () -> rate(List.of(single), pins),
                () -> pinsAtLeader(all.getFirst(), pins),
                () -> rate(all, pins)));
    // Four servers share the processors with their compilers.
    for (int round = plan.quick() ? 1 : 4 * ROUNDS; round > 0; round--) {
      report.note("warming up");
      InTurn.warmUp(1, ways);
    }
    ways.add(() -> etcd.rate(CLIENTS, false, bytes, phase()));
    ways.add(() -> etcd.rate(CLIENTS, true, bytes, phase()));
    List<Double> rates = report.medians(ROUNDS, ways);
    ratio("pins at the leader / one server", rates.get(1), rates.get(0), Goal.atLeast(0.4));
    ratio("pins at all members / one server", rates.get(2), rates.get(0), null);
    ratio(
        "pins at the leader / etcd, " + bytes + " bytes",
        rates.get(1),
        rates.get(3),
        Goal.atLeast(1.5));
    ratio("pins at all members / etcd at all members", rates.get(2), rates.get(4), null);
    cost("one server", List.of(single.handle()), ways.getFirst());
    cost("leader, followers", all.stream().map(ServerProcess::handle).toList(), ways.get(1));
    cost("etcd's members", etcd.processes(), ways.get(3));
  }

  /// Reports the CPU time that processes use for a write during one more round.
  private void cost(String who, List<ProcessHandle> processes, InTurn.Way way) throws Exception {
    List<Duration> before = processes.stream().map(ClusterPart::cpuTime).toList();
    double writes = way.run() * phase().toSeconds();
    double[] micros = new double[processes.size()];
    Arrays.setAll(
        micros, i -> cpuTime(processes.get(i)).minus(before.get(i)).toNanos() / 1e3 / writes);
    String each = Arrays.stream(micros).mapToObj(Report::print).collect(Collectors.joining(" + "));
    report.figure(
        Plan.Part.CLUSTER,
        "CPU per write: " + who,
        0,
        Arrays.stream(micros).sum(),
        "us",
        null,
        each);
  }

  private static Duration cpuTime(ProcessHandle process) {
    return process.info().totalCpuDuration().orElseThrow();
  }

  private void reads(ServerProcess leader, ServerProcess follower) throws Exception {
    byte[] read = RawHttp.request("GET", "/allocations" + PIN, "", "");
    byte[] stale =
        new String(read, UTF_8).replaceFirst("\r\n", "\r\nMax-Staleness: 5s\r\n").getBytes(UTF_8);
    List<InTurn.Way> ways =
        List.of(
            () -> rate(leading(leader), _ -> read),
            () -> rate(List.of(follower), _ -> read),
            () -> rate(List.of(follower), _ -> stale));
    InTurn.warmUp(1, ways);
    List<Double> rates = report.medians(ROUNDS, ways);
    ratio("reads through a follower / at the leader", rates.get(1), rates.get(0), null);
    ratio("reads with Max-Staleness / at the leader", rates.get(2), rates.get(0), null);
  }

  /// Returns the rate of new pins at the member `m0`, which is made the leader first.
  double pinsAtLeader(ServerProcess first, LongFunction<byte[]> pins)
      throws IOException, InterruptedException {
    return rate(leading(first), pins);
  }

  private static List<ServerProcess> leading(ServerProcess first) throws IOException {
    RawHttp.ask(first.adminPort(), "POST", "/v1/cluster/transfer?to=m0", "", "").orThrow();
    return List.of(first);
  }

  private Duration phase() {
    return Duration.ofSeconds(plan.quick() ? 2 : 6);
  }

  private double rate(List<ServerProcess> servers, LongFunction<byte[]> requests)
      throws IOException, InterruptedException {
    double[] rates = new double[servers.size()];
    Crew.run(
        rates.length,
        (i, _) -> {
          OpenLoop.Result result =
              new OpenLoop(servers.get(i).clusterPort(), (CLIENTS + i) / rates.length, 0, phase())
                  .run(requests);
          if (result.failed() > 0) {
            throw new IOException(result.failed() + " requests have failed");
          }
          rates[i] = result.perSecond();
        });
    return Arrays.stream(rates).sum();
  }

  private void ratio(String work, double own, double other, @Nullable Goal goal) {
    report.figure(
        Plan.Part.CLUSTER,
        work,
        0,
        own / other,
        "times",
        goal,
        Report.print(own) + " and " + Report.print(other) + " per second");
  }
}
