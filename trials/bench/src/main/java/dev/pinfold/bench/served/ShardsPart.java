package dev.pinfold.bench.served;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ProblemException;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.WriteBatch;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.plan.Overview;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Measures sharded documents through the library: puts relative to replicated pins, the overhead
/// of a replica, single-shard and
/// cross-shard transactions relative to a put, and writes during rebalancing onto a fourth node.
/// All nodes run on this machine, without TLS.
record ShardsPart(Plan plan, PinSets sets, Report report) {
  private static final int WRITERS = 64;
  private static final int ROUNDS = 3;
  private static final int SHARDS = 8;
  private static final int FIRST_PORT = 12_000;
  private static final byte[] DOCUMENT =
      ("{\"name\":\"" + "n".repeat(200) + "\",\"size\":1}").getBytes(UTF_8);

  void run() throws Exception {
    againstPins();
    cost();
    List<ServerProcess> nodes = new ArrayList<>();
    try (Cluster cluster = begin(nodes, SHARDS)) {
      Database database = cluster.database();
      Collection things = database.collection("things");
      Runnable put = () -> things.put(id(), DOCUMENT);
      List<InTurn.Way> ways =
          List.of(
              () -> rate(put),
              () ->
                  rate(
                      () -> {
                        String key = "{" + id() + "}";
                        pair(database, key + "a", key + "b");
                      }),
              () -> rate(() -> pair(database, id(), id())),
              () ->
                  rate(
                      () -> {
                        String key = "{" + id() + "}";
                        database.write(
                            new WriteBatch()
                                .put("things", key + "a", DOCUMENT)
                                .put("things", key + "b", DOCUMENT));
                      }));
      InTurn.warmUp(plan.quick() ? 1 : 3, ways);
      List<Double> rates = report.medians(ROUNDS, ways);
      ratio("two documents with one hash tag / a put", rates.get(1), rates.get(0), null);
      ratio("two documents on any shards / a put", rates.get(2), rates.get(0), null);
      ratio("a batch of two with one hash tag / a put", rates.get(3), rates.get(0), null);
      grow(cluster, nodes, put);
    } finally {
      nodes.forEach(ServerProcess::close);
    }
  }

  /// Compares puts with pins on one cluster that stores both.
  private void againstPins() throws Exception {
    String members =
        IntStream.range(0, 3)
            .mapToObj(each -> "m" + each + "=" + address(each))
            .collect(Collectors.joining(","));
    List<ServerProcess> nodes = new ArrayList<>();
    try {
      for (int node = 0; node < 3; node++) {
        nodes.add(
            ServerProcess.launch(
                plan,
                sets.empty("m" + node),
                "--store=replicated",
                "--cluster=" + members,
                "--member=m" + node,
                "--set=mongodb.enabled=true",
                "--set=mongodb.listen=127.0.0.1:0",
                "--set=shards.initial=" + SHARDS,
                "--set=shards.election-timeout=2s"));
      }
      for (ServerProcess node : nodes) {
        node.awaitReady();
      }
      try (SimulatedPeers _ = SimulatedPeers.idle(nodes.getFirst());
          Cluster cluster = connect()) {
        Collection things = cluster.database().collection("things");
        ClusterPart pins = new ClusterPart(plan, sets, report);
        LongFunction<byte[]> requests = Posts.fresh(Posts.CLUSTER, "");
        List<InTurn.Way> ways =
            List.of(
                () -> rate(() -> things.put(id(), DOCUMENT)),
                () -> pins.pinsAtLeader(nodes.getFirst(), requests));
        InTurn.warmUpWhileCold(plan.quick() ? 1 : 12, ways);
        List<Double> rates = report.medians(ROUNDS, ways);
        ratio(
            "puts on eight shards / replicated pins",
            rates.get(0),
            rates.get(1),
            Goal.atLeast(0.7));
      }
    } finally {
      nodes.forEach(ServerProcess::close);
    }
  }

  /// Waits for the shards, which members bootstrap after they have become ready.
  private static Cluster connect() throws InterruptedException {
    ProblemException failure = null;
    for (int attempt = 0; attempt < 300; attempt++) {
      try (Cluster cluster = Cluster.connect(List.of(address(0)), null)) {
        Overview now = cluster.overview(0, 0);
        if (now.allShards() == SHARDS && now.underWay() == 0) {
          return Cluster.connect(List.of(address(0)), null);
        }
      } catch (ProblemException e) {
        failure = e;
      }
      Thread.sleep(Duration.ofSeconds(1));
    }
    throw new IllegalStateException("the shards did not become ready", failure);
  }

  private static String id() {
    return Long.toHexString(ThreadLocalRandom.current().nextLong());
  }

  private static void pair(Database database, String one, String other) {
    database.transact(
        transaction ->
            transaction.put("things", one, DOCUMENT) && transaction.put("things", other, DOCUMENT));
  }

  private static String address(int node) {
    return "127.0.0.1:" + (FIRST_PORT + 100 * node);
  }

  private ServerProcess launch(int node, int shards) throws IOException {
    String all =
        IntStream.rangeClosed(0, Math.max(2, node))
            .mapToObj(each -> "n" + each + "=" + address(each))
            .collect(Collectors.joining(","));
    return ServerProcess.launch(
        plan,
        sets.empty("n" + node),
        "--set",
        "store=embedded",
        "--set",
        "shards.nodes=" + all,
        "--set",
        "shards.name=n" + node,
        "--set",
        "--set",
        "shards.initial=" + shards,
        "--set",
        "shards.election-timeout=2s");
  }

  private Cluster begin(List<ServerProcess> nodes, int shards) throws IOException {
    for (int node = 0; node < 3; node++) {
      nodes.add(launch(node, shards));
    }
    for (ServerProcess node : nodes) {
      node.awaitReady();
    }
    return Cluster.connect(List.of(address(0)), null);
  }

  private void cost() throws Exception {
    long[] few = idle(2);
    long[] many = idle(14);
    List<String> names = List.of("memory", "live heap", "threads", "open files", "CPU time");
    List<String> units = List.of("KiB", "KiB", "threads", "files", "µs/s");
    for (int i = 0; i < few.length; i++) {
      report.figure(
          Plan.Part.SHARDS,
          names.get(i) + " of an idle replica",
          0,
          (many[i] - few[i]) / 36.0,
          units.get(i),
          null,
          "42 replicas compared with 6");
    }
  }

  /// What three nodes take together.
  private long[] idle(int shards) throws Exception {
    List<ServerProcess> nodes = new ArrayList<>();
    long[] sums = new long[5];
    Duration span = Duration.ofSeconds(10);
    try (Cluster _ = begin(nodes, shards)) {
      Thread.sleep(span.multipliedBy(plan.quick() ? 1 : 3));
      long before = nodes.stream().mapToLong(ServerProcess::processorNanos).sum();
      Thread.sleep(span);
      sums[4] =
          (nodes.stream().mapToLong(ServerProcess::processorNanos).sum() - before)
              / span.toMillis();
      for (ServerProcess node : nodes) {
        sums[0] += node.memoryBytes("VmRSS") >> 10;
        sums[1] += node.liveHeapBytes() >> 10;
        sums[2] += node.count("task");
        sums[3] += node.count("fd");
      }
      return sums;
    } finally {
      for (ServerProcess node : nodes) {
        node.kill();
      }
    }
  }

  private void grow(Cluster cluster, List<ServerProcess> nodes, Runnable put) throws Exception {
    nodes.add(launch(3, SHARDS));
    nodes.getLast().awaitReady();
    InTurn.Way puts = () -> rate(put);
    InTurn.warmUpWhileCold(plan.quick() ? 1 : 30, List.of(puts));
    report.begin();
    double before = (rate(put) + rate(put)) / 2;
    long start = System.nanoTime();
    double during =
        rate(
            put,
            () -> {
              while (!(cluster.overview(0, 0).underWay() == 0
                  && cluster.apply().steps().isEmpty())) {
                Thread.sleep(250);
              }
              return true;
            });
    report.note(
        "the fourth node has "
            + cluster.overview(0, 0).nodes().getLast().copies()
            + " replicas after "
            + (System.nanoTime() - start) / 1_000_000_000
            + " s");
    double after = (rate(put) + rate(put)) / 2;
    // The mean, as nodes that still get warmer would flatter it against the rate before.
    ratio(
        WRITERS + " writers during rebalancing / before and after",
        during,
        (before + after) / 2,
        Goal.atLeast(0.7));
    ratio("afterwards / before", after, before, null);
  }

  private double rate(Runnable write) throws IOException, InterruptedException {
    return rate(
        write,
        () -> {
          Thread.sleep(Duration.ofSeconds(plan.quick() ? 3 : 6));
          return true;
        });
  }

  /// Returns the writes per second until `meanwhile` finishes. A failed write aborts the benchmark.
  private static double rate(Runnable write, Callable<Boolean> meanwhile)
      throws IOException, InterruptedException {
    LongAdder done = new LongAdder();
    AtomicBoolean ended = new AtomicBoolean();
    long start = System.nanoTime();
    Crew.run(
        WRITERS + 1,
        (member, crew) -> {
          if (member == WRITERS) {
            ended.set(meanwhile.call());
          }
          while (!ended.get() && !crew.hasFailed()) {
            write.run();
            done.increment();
          }
        });
    return done.sum() * 1e9 / (double) (System.nanoTime() - start);
  }

  private void ratio(String work, double own, double other, @Nullable Goal goal) {
    report.figure(
        Plan.Part.SHARDS,
        work,
        0,
        own / other,
        "times",
        goal,
        Report.print(own) + " and " + Report.print(other) + " per second");
  }
}
