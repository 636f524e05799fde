package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.Importing;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.ServingCheck;
import dev.pinfold.cassandra.CommitLogSync;
import dev.pinfold.cassandra.Installation;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cassandra.RingOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares `pinfold load` into one Cassandra node with an import through a server. Each loaded
/// keyspace is then checked and served.
final class CqlLoadPart {

  private static final double TIMES_OVER_CQL = 10;
  private static final double TIMES_BY_SSTABLES = 30;
  private static final double SMALL_TO_LARGE = 1.3;
  private static final int IMPORTED = 3_000;
  private static final int WARM_UP_STEP = 50;
  private static final long WARM_UP_FROM = 1L << 40;
  private static final int ATTEMPTS = 3;
  private static final long NANOS_PER_TICK = 10_000_000;

  /// The cost of one pin, in microseconds.
  private record Cost(double elapsed, double pinfold, double cassandra) {
    double processor() {
      return pinfold + cassandra;
    }
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private final Plan plan;
  private final Part part;
  private final Path directory;
  private final Report report;
  private final RingNode node;
  private final Installation cassandra;
  private final PinLines lines;

  private CqlLoadPart(Plan plan, Part part, Path directory, Report report, RingNode node)
      throws IOException {
    this.plan = plan;
    this.part = part;
    this.directory = directory;
    this.report = report;
    this.node = node;
    this.cassandra = Installation.in(directory.resolve("cassandra"));
    this.lines = new PinLines(plan.plain());
  }

  static void run(Plan plan, Part part, Path directory, Report report)
      throws IOException, InterruptedException {
    RingOptions options =
        RingOptions.defaults()
            .withCommitLogSync(CommitLogSync.PERIODIC)
            .withRequestTimeout(Duration.ofMinutes(2))
            .withHeapMegabytes(2_048)
            .withOptimizingCompiler();
    try (Ring ring = Ring.start(1, directory.resolve("ring"), options)) {
      new CqlLoadPart(plan, part, directory, report, ring.node(0)).run();
    }
    Disk.deleteTree(directory);
  }

  private void run() throws IOException, InterruptedException {
    Cost imported = imported();
    Goal times = Goal.atLeast(part == Part.CQL_LOAD ? TIMES_OVER_CQL : TIMES_BY_SSTABLES);
    Cost smallest = null;
    for (int pins : plan.sizes()) {
      String keyspace = "load_" + pins;
      Cost cost = loaded(keyspace, pins);
      ratio("load / import", pins, imported, cost, times);
      if (smallest == null) {
        smallest = cost;
      } else {
        ratio("small load / this one", pins, cost, smallest, Goal.atMost(SMALL_TO_LARGE));
      }
      check(keyspace, pins);
      try (ServerProcess server = serve(keyspace)) {
        new ServingCheck(plan, part, report, server, pins).run();
      }
    }
  }

  private Cost imported() throws IOException, InterruptedException {
    int pins = plan.quick() ? IMPORTED / 10 : IMPORTED;
    ServerProcess.run(plan, words("imported", "cql", "apply"));
    try (ServerProcess server = serve("imported")) {
      report.note("warming up the import");
      // Small imports, because a cold node would not renew the server's lease behind a large one.
      for (int from = 0; from < pins; from += WARM_UP_STEP) {
        Importing.run(server, PinSets.OWNER, lines, WARM_UP_FROM + from, WARM_UP_STEP, report);
      }
      for (int attempt = 1; ; attempt++) {
        long from = (long) attempt * pins;
        try {
          return measure(
              "import",
              pins,
              server,
              () -> Importing.run(server, PinSets.OWNER, lines, from, pins, report));
        } catch (IllegalStateException e) {
          if (attempt == ATTEMPTS) {
            throw e;
          }
          report.note("repeating the import: " + e.getMessage());
        }
      }
    }
  }

  private Cost loaded(String keyspace, int pins) throws IOException, InterruptedException {
    ServerProcess.run(plan, words(keyspace, "cql", "apply"));
    Path out = directory.resolve("sstables");
    List<String> load = new ArrayList<>(List.of("load", "-"));
    if (plan.loaded()) {
      load.add("--pinned");
    }
    if (part == Part.CQL_SSTABLES) {
      load.addAll(List.of("--sstables", out.toString(), "--cassandra-java", cassandra.java()));
      load.addAll(List.of("--cassandra", cassandra.home().toString()));
      // The files can be served as they are. Compaction would distort the later measurements.
      node.nodetool("disableautocompaction", keyspace);
    }
    String[] command = words(keyspace, load.toArray(String[]::new));
    report.note(String.format(Locale.ROOT, "loading %,d pins", pins));
    Cost cost =
        measure(
            "load",
            pins,
            null,
            () -> {
              ServerProcess.run(plan, LongStream.range(0, pins).mapToObj(lines::line), command);
              if (part == Part.CQL_SSTABLES) {
                importTables(keyspace, out.resolve(keyspace));
                ServerProcess.run(plan, command);
              }
            });
    if (part == Part.CQL_SSTABLES) {
      long bytes = PinSets.bytes(node.directory().resolve("data").resolve(keyspace));
      report.figure(part, "disk per pin", pins, (double) bytes / pins, "bytes", null, "");
    }
    return cost;
  }

  private void importTables(String keyspace, Path tables) throws IOException, InterruptedException {
    report.note("importing the SSTables");
    try (Stream<Path> all = Files.list(tables)) {
      for (Path table : all.toList()) {
        node.nodetool("import", keyspace, table.getFileName().toString(), table.toString());
      }
    }
  }

  private void check(String keyspace, int pins) throws IOException, InterruptedException {
    report.note("checking");
    String[] command =
        words(keyspace, "cql", "check", "--rate", "10000000", "--temp-dir", directory.toString());
    measure(
        "cql check",
        pins,
        null,
        () -> {
          String said = ServerProcess.run(plan, command);
          if (!said.contains(String.format("%,d pins, %1$,d requests: 0 findings", pins))
              || said.contains("not compared")) {
            throw new IllegalStateException("the check is incomplete: " + said);
          }
        });
  }

  private ServerProcess serve(String keyspace) throws IOException {
    return ServerProcess.start(
        plan, directory.resolve("server"), options(keyspace).toArray(String[]::new));
  }

  private String[] words(String keyspace, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--data", directory.resolve("work").toString()));
    words.addAll(options(keyspace));
    return words.toArray(String[]::new);
  }

  private List<String> options(String keyspace) {
    String host = node.address().getAddress().getHostAddress() + ":" + node.address().getPort();
    return List.of(
        "--store=cql",
        "--cql-hosts=" + host,
        "--set=cql.keyspace=" + keyspace,
        "--set=cql.development=true",
        "--set=cql.request-timeout=2m",
        "--set=cql.attempt-timeout=1m");
  }

  /// @param server the server that does the work, or null if commands do
  private Cost measure(String what, int pins, @Nullable ServerProcess server, Work work)
      throws IOException, InterruptedException {
    report.begin();
    long pinfold = server == null ? childrenNanos() : server.processorNanos();
    Duration database = node.processorTime();
    long start = System.nanoTime();
    work.run();
    Cost cost =
        new Cost(
            (System.nanoTime() - start) / 1e3 / pins,
            ((server == null ? childrenNanos() : server.processorNanos()) - pinfold) / 1e3 / pins,
            node.processorTime().minus(database).toNanos() / 1e3 / pins);
    String note =
        String.format(
            Locale.ROOT,
            "CPU per pin: Pinfold and its tools %.0f us, Cassandra %.0f us",
            cost.pinfold(),
            cost.cassandra());
    report.figure(part, what, pins, 1e6 / cost.elapsed(), "/s", null, note);
    return cost;
  }

  /// Returns the processor time of all child processes that have exited, with their children.
  private static long childrenNanos() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) * NANOS_PER_TICK;
  }

  private void ratio(String what, int pins, Cost slow, Cost fast, Goal goal) {
    double elapsed = slow.elapsed() / fast.elapsed();
    double processor = slow.processor() / fast.processor();
    report.figure(part, what + ", per second", pins, elapsed, "times", goal, "");
    report.figure(part, what + ", per CPU second", pins, processor, "times", goal, "");
  }
}
