package dev.pinfold.bench.cql;

import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Measures the database's cost of a pin, from its HTTP request to `pinned` on two of four peers,
/// with two server processes. The keyspace has one replica, so rings of any size are comparable.
///
/// Builds take turns on the same nodes. Only one runs at a time, because idle servers also poll.
final class CostPart {
  private static final int CLIENTS = 64;
  private static final int OWNERS = 8;
  private static final List<String> PEERS = List.of("a", "b", "c", "d");
  private static final Duration SETTLING_MAX = Duration.ofMinutes(10);

  /// The report omits the kinds of statements that are rarer than this per pin.
  private static final double LISTED_MIN = 0.05;

  /// The cost of one pin.
  ///
  /// @param spread the processor time of the busiest node, relative to the mean
  private record Cost(double micros, double statements, double spread) {}

  private final Plan plan;
  private final BenchRing ring;
  private final Report report;
  private final int pins;

  CostPart(Plan plan, BenchRing ring, Report report) {
    this.plan = plan;
    this.ring = ring;
    this.report = report;
    this.pins = Math.max(CLIENTS, plan.pins());
  }

  void run() throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(ServerProcess::killAll));
    List<Cost> own = new ArrayList<>();
    List<Cost> other = new ArrayList<>();
    List<LeastCost> allTables = new ArrayList<>();
    List<LeastCost> pinsTable = new ArrayList<>();
    String baseline = plan.baseline();
    for (int round = 0; round < plan.rounds(); round++) {
      // The nodes get faster as they warm up, so this order can only favour the baseline.
      own.add(round("cost_" + round, List.of()));
      if (baseline != null) {
        other.add(round("baseline_" + round, List.of("--jar", baseline)));
        allTables.add(LeastCost.ofAllTables(ring, "all_tables_" + round, pins));
        pinsTable.add(LeastCost.ofPinsTable(ring, "pins_table_" + round, pins));
        report.note("all tables: " + allTables.getLast() + "; pins: " + pinsTable.getLast());
      }
    }
    figure("database CPU per pin", InTurn.median(own, Cost::micros), "us", null);
    figure("statements per pin", InTurn.median(own, Cost::statements), "", Goal.atMost(12));
    figure("CPU of the busiest node / mean", InTurn.median(own, Cost::spread), "times", null);
    if (baseline != null) {
      figure("baseline: database CPU per pin", InTurn.median(other, Cost::micros), "us", null);
      figure("baseline: statements per pin", InTurn.median(other, Cost::statements), "", null);
      figure("database CPU / baseline", ratio(own, Cost::micros, other), "times", Goal.atMost(0.6));
      double writes = ratio(allTables, LeastCost::writeMicros, other);
      double conditional = ratio(pinsTable, LeastCost::writeMicros, other);
      double read = ratio(allTables, LeastCost::readMicros, other);
      figure("best case: all writes / baseline", writes, "times", null);
      figure("best case: conditional writes / baseline", conditional, "times", null);
      figure("best case: one read / baseline", read, "times", null);
    }
  }

  /// Measures the [best case][LeastCost] alone. Its read is the same on any ring, so it shows what
  /// the nodes lose by sharing one machine.
  void runBatches() {
    List<LeastCost> costs =
        IntStream.range(0, plan.rounds())
            .mapToObj(round -> LeastCost.ofAllTables(ring, "batches_" + round, pins))
            .toList();
    report.note(costs.toString());
    String nodes = "nodes: " + plan.nodes();
    double writes = InTurn.median(costs, LeastCost::writeMicros);
    double read = InTurn.median(costs, LeastCost::readMicros);
    report.figure(Plan.Part.BATCH_COST, "database CPU per pin", pins, writes, "us", null, nodes);
    report.figure(Plan.Part.BATCH_COST, "database CPU per read", pins, read, "us", null, nodes);
  }

  /// Returns the median of the rounds' ratios, because the machine's speed drifts between rounds.
  private static <T> double ratio(List<T> costs, ToDoubleFunction<T> micros, List<Cost> baseline) {
    return InTurn.median(
        IntStream.range(0, costs.size()).boxed().toList(),
        round -> micros.applyAsDouble(costs.get(round)) / baseline.get(round).micros());
  }

  private void figure(String what, double value, String unit, @Nullable Goal goal) {
    report.figure(Plan.Part.COST, what, pins, value, unit, goal, "nodes: " + plan.nodes());
  }

  private ServerProcess serve(String keyspace, String name, List<String> build) throws IOException {
    List<String> options = new ArrayList<>(build);
    // The servers' own time is not measured, and their compilers would compete with the nodes.
    options.addAll(
        List.of("--data", ring.directory().toString(), "--jvm", "-XX:TieredStopAtLevel=1"));
    return ServerProcess.start(
        dev.pinfold.bench.served.harness.Plan.parse(options.toArray(String[]::new), Set.of()),
        ring.directory().resolve(keyspace + name),
        ring.serverOptions(keyspace));
  }

  private Cost round(String keyspace, List<String> build) throws Exception {
    try (ServerProcess one = serve(keyspace, "-one", build);
        ServerProcess two = serve(keyspace, "-two", build);
        SimulatedPeers first =
            SimulatedPeers.working(List.of(one), PEERS.subList(0, 2), Duration.ZERO);
        SimulatedPeers second =
            SimulatedPeers.working(List.of(two), PEERS.subList(2, 4), Duration.ZERO)) {
      List<ServerProcess> servers = List.of(one, two);
      List<String> tokens = new ArrayList<>();
      for (int i = 0; i < OWNERS; i++) {
        RawHttp.ask(one.adminPort(), "POST", "/v1/owners", "", "{\"name\": \"owner" + i + "\"}")
            .orThrow();
        tokens.add(one.token("owner" + i));
      }
      // Each server learns of the other's peers, and the sweeps for new peers end.
      Thread.sleep(Duration.ofSeconds(plan.quick() ? 7 : 25));

      pin(servers, tokens, pins / 2);

      // A scrape reads the keyspace, most of all the first one.
      Map<String, Double> _ = statements(servers);
      Map<String, Double> earlier = statements(servers);
      long[] before = ring.processorMillis();
      pin(servers, tokens, pins);
      long[] after = ring.processorMillis();
      LongSummaryStatistics millis =
          IntStream.range(0, after.length)
              .mapToLong(node -> after[node] - before[node])
              .summaryStatistics();
      Map<String, Double> sent = statements(servers);
      sent.replaceAll((labels, count) -> (count - earlier.getOrDefault(labels, 0.0)) / pins);
      Cost cost =
          new Cost(
              1e3 * millis.getSum() / pins,
              sent.values().stream().mapToDouble(count -> count).sum(),
              millis.getMax() / millis.getAverage());
      first.verifyRunning();
      second.verifyRunning();
      report.note(keyspace + ": " + cost);
      sent.forEach((labels, count) -> {
        if (count >= LISTED_MIN) {
          report.note("  " + Report.print(count) + " " + labels);
        }
      });
      return cost;
    }
  }

  /// Returns the statements so far, by operation and table.
  private static Map<String, Double> statements(List<ServerProcess> servers) throws IOException {
    Map<String, Double> sums = new TreeMap<>();
    for (ServerProcess server : servers) {
      server
          .scrape()
          .samples("pinfold_cql_statement_seconds_count")
          .forEach((labels, count) -> sums.merge(labels, count, Double::sum));
    }
    return sums;
  }

  /// Requests pins, and waits until they are pinned.
  private static void pin(List<ServerProcess> servers, List<String> tokens, int count)
      throws Exception {
    long expected = pinned(servers.getFirst()) + count;
    AtomicInteger left = new AtomicInteger(count);
    List<Callable<Integer>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      ServerProcess server = servers.get(i / OWNERS % servers.size());
      LongFunction<byte[]> requests = Posts.fresh(Posts.PINNING, tokens.get(i % OWNERS));
      clients.add(() -> post(server, requests, left));
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Integer> client : threads.invokeAll(clients)) {
        client.get();
      }
    }
    Poll.every(500, SETTLING_MAX)
        .until("all requests are pinned", () -> pinned(servers.getFirst()) >= expected);
  }

  private static int post(ServerProcess server, LongFunction<byte[]> requests, AtomicInteger left)
      throws IOException, InterruptedException {
    int sent = 0;
    try (Client client = Client.pinning(List.of(server))) {
      while (left.getAndDecrement() > 0) {
        client.send(requests.apply(sent++)).orThrow();
      }
    }
    return sent;
  }

  /// Reads only the counts. A list would read pins, and add its cost to the measurement.
  private static long pinned(ServerProcess server) throws IOException {
    long pinned = 0;
    for (int i = 0; i < OWNERS; i++) {
      pinned +=
          Client.JSON
              .readTree(
                  RawHttp.ask(server.adminPort(), "GET", "/v1/owners/owner" + i, "", "").orThrow())
              .at("/requests/pinned")
              .asLong();
    }
    return pinned;
  }
}
