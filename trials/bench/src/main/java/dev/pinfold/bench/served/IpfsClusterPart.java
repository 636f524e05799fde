package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.LocalContent;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.systems.Kubo;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the same work on Pinfold and on the real IPFS Cluster, in turn, each with fresh Kubo
/// daemons.
final class IpfsClusterPart {

  private static final String IDLE = "MiB when idle, Pinfold's agent alone";
  private static final String LOADED = "MiB after three rounds, Pinfold's agent alone";
  private static final String COLD = "request to pinned, first round, per second";
  private static final String THIRD = "request to pinned, third round, per second";
  private static final String SINGLE = "one pin, request to pinned, ms";
  private static final String ALL_IDLE = "MiB when idle, all processes";
  private static final String ONE_PROCESS = "one process: ";
  private static final String RESTART = "restart, seconds";
  private static final String COMMAND = "pin ls CID on the command line, ms";

  /// The time after a start at which idle memory is read.
  private static final Duration SETTLE = Duration.ofSeconds(5);

  /// Measures a system, and adds the results to `figures` by name.
  private interface Workload {
    void run(PinningSystem system, Kubo daemon, Map<String, Double> figures) throws Exception;
  }

  private enum Form {
    CLUSTER,
    SEPARATE,
    ONE_PROCESS
  }

  private interface Timed {
    void run() throws Exception;
  }

  private final Plan plan;
  private final PinSets sets;
  private final Report report;
  private final int roundPins;
  private final int manyPins;

  /// The id of IPFS Cluster's first peer, which Pinfold's first agent takes over.
  private String peer = "";

  IpfsClusterPart(Plan plan, PinSets sets, Report report) {
    this.plan = plan;
    this.sets = sets;
    this.report = report;
    this.roundPins = plan.quick() ? 300 : 3_000;
    this.manyPins = Math.min(plan.pins(), plan.quick() ? 5_000 : 1_000_000);
  }

  /// Runs the workloads of a part.
  void run(Part part) throws Exception {
    String obstacle = IpfsClusterSystem.obstacle();
    if (obstacle != null) {
      report.note("skipped the part " + part.word() + ": " + obstacle);
      return;
    }
    switch (part) {
      case IPFS_CLUSTER -> compareForms();
      case IPFS_CLUSTER_WRITES -> {
        compare(part, "one peer: ", 0, 1, false, this::accept);
        compare(part, "three peers: ", 0, 3, false, this::accept);
        compare(part, "Cluster batches: ", 0, 1, true, this::accept);
      }
      default -> compare(part, "", manyPins, 1, false, this::large);
    }
  }

  private void compare(
      Part part, String prefix, int pins, int peers, boolean batching, Workload workload)
      throws Exception {
    var cluster = List.of(measure(Form.CLUSTER, peers, batching, workload));
    report(part, prefix, pins, cluster, List.of(measure(Form.SEPARATE, peers, batching, workload)));
  }

  private void compareForms() throws Exception {
    Map<Form, List<Map<String, Double>>> rounds = new EnumMap<>(Form.class);
    for (int round = 0; round < (plan.quick() ? 1 : 5); round++) {
      for (Form form : Form.values()) {
        rounds
            .computeIfAbsent(form, _ -> new ArrayList<>())
            .add(measure(form, 1, false, this::small));
      }
    }
    var cluster = rounds.getOrDefault(Form.CLUSTER, List.of());
    report(
        Part.IPFS_CLUSTER, "", roundPins, cluster, rounds.getOrDefault(Form.SEPARATE, List.of()));
    report(
        Part.IPFS_CLUSTER,
        ONE_PROCESS,
        roundPins,
        cluster,
        rounds.getOrDefault(Form.ONE_PROCESS, List.of()));
  }

  /// Reports the median of each figure's rounds.
  private void report(
      Part part,
      String prefix,
      int pins,
      List<Map<String, Double>> cluster,
      List<Map<String, Double>> pinfold) {
    for (String name : pinfold.getFirst().keySet()) {
      ToDoubleFunction<Map<String, Double>> figure = round -> round.getOrDefault(name, Double.NaN);
      double theirs = InTurn.median(cluster, figure);
      double ours = InTurn.median(pinfold, figure);
      String note =
          "IPFS Cluster %s, ratio %s".formatted(Report.print(theirs), Report.print(ours / theirs));
      if (!Stream.of(cluster, pinfold)
          .allMatch(
              rounds -> InTurn.isSettled(rounds.stream().mapToDouble(figure).sorted().toArray()))) {
        note += "; FEW ROUNDS: " + pinfold.size();
      }
      report.figure(part, prefix + name, pins, ours, "", goal(prefix + name, theirs), note);
    }
  }

  private static @Nullable Goal goal(String name, double cluster) {
    return switch (name) {
      case IDLE -> Goal.atMost(80);
      case LOADED -> Goal.atMost(130);
      case ALL_IDLE -> Goal.atMost(200);
      case ONE_PROCESS + ALL_IDLE -> Goal.atMost(130);
      case ONE_PROCESS + COLD -> Goal.atLeast(0.8 * cluster);
      case ONE_PROCESS + THIRD -> Goal.atLeast(1.15 * cluster);
      case ONE_PROCESS + SINGLE -> Goal.atMost(1.3 * cluster);
      case RESTART -> Goal.atMost(2 * cluster);
      case COMMAND -> Goal.atMost(100);
      default -> null;
    };
  }

  private Map<String, Double> measure(Form form, int peers, boolean batching, Workload workload)
      throws Exception {
    report.note("measuring " + form);
    Path data = sets.empty("ipfs-cluster");
    List<Kubo> daemons = new ArrayList<>();
    Map<String, Double> figures = new LinkedHashMap<>();
    try {
      while (daemons.size() < peers) {
        daemons.add(Kubo.start());
      }
      try (PinningSystem system =
          switch (form) {
            case CLUSTER -> new IpfsClusterSystem(data, daemons, batching);
            case SEPARATE -> new PinfoldSystem(plan, data, daemons, peer);
            case ONE_PROCESS -> new PinfoldSystem(plan, data, daemons.getFirst());
          }) {
        if (system instanceof IpfsClusterSystem real) {
          peer = real.firstPeer();
        }
        workload.run(system, daemons.getFirst(), figures);
      }
    } finally {
      for (Kubo daemon : daemons) {
        daemon.close();
      }
    }
    Disk.deleteTree(data);
    return figures;
  }

  /// The first minute of a small installation whose daemon already has the content.
  private void small(PinningSystem system, Kubo daemon, Map<String, Double> figures)
      throws Exception {
    Thread.sleep(SETTLE);
    figures.put(IDLE, PinningSystem.residentMiB(system.processes().getLast()));
    figures.put(ALL_IDLE, system.residentMiB());
    LocalContent content = new LocalContent(daemon, plan.directory().resolve("files"));
    for (String name : List.of(COLD, COLD.replace("first", "second"), THIRD)) {
      List<String> cids = content.add(roundPins);
      double cpu = system.cpuSeconds();
      figures.put(name, roundPins / seconds(() -> pinAll(system, cids)));
      figures.put(name.replace("per second", "CPU seconds"), system.cpuSeconds() - cpu);
      if (!Set.copyOf(daemon.pins()).containsAll(cids)) {
        throw new IllegalStateException("the daemon lacks pins that are reported as pinned");
      }
    }
    figures.put(LOADED, PinningSystem.residentMiB(system.processes().getLast()));
    figures.put("MiB after three rounds, all processes", system.residentMiB());

    List<String> cids = content.add(101);
    double[] millis = new double[cids.size()];
    try (RawHttp http = new RawHttp(system.clusterPort())) {
      for (int i = 0; i < millis.length; i++) {
        millis[i] = PinningPart.millisToPinned(http, cids.get(i));
        Thread.sleep(10);
      }
    }
    figures.put(SINGLE, median(millis));
    ProcessBuilder show = system.showPin(cids.getFirst()).redirectErrorStream(true);
    figures.put(COMMAND, 1000 * medianSeconds(15, () -> requireOutput(show, cids.getFirst())));
  }

  private static void pinAll(PinningSystem system, List<String> cids) throws Exception {
    PinningPart.sendAll(system.clusterPort(), cids, PinningPart::pin);
    try (RawHttp http = new RawHttp(system.clusterPort())) {
      // Cluster lists the daemon's pins for every status query of all pins, so that comes last.
      PinningPart.await(50, () -> get(http, "/pins/" + cids.getLast()).contains("\"pinned\""));
      PinningPart.await(50, () -> get(http, "/pins?filter=queued,pinning").isBlank());
    }
  }

  private static String get(RawHttp http, String path) throws IOException {
    return http.ask("GET", path, "", "").orThrow();
  }

  private static void requireOutput(ProcessBuilder command, String expected) throws Exception {
    Process process = command.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0 || !output.contains(expected)) {
      throw new IllegalStateException(command.command() + " failed: " + output);
    }
  }

  /// Requests from 64 connections for content that no daemon has.
  private void accept(PinningSystem system, Kubo daemon, Map<String, Double> figures)
      throws Exception {
    OpenLoop load =
        new OpenLoop(system.clusterPort(), 64, 0, Duration.ofSeconds(plan.quick() ? 2 : 10));
    for (String phase : List.of("first 10 s", "", "after 20 s")) {
      OpenLoop.Result result = load.run(Posts.fresh(Posts.CLUSTER, ""));
      double accepted = 1 - (double) result.failed() / result.nanos().getTotalCount();
      if (!phase.isEmpty()) {
        figures.put("accepted pins per second, " + phase, result.perSecond() * accepted);
        figures.put("p99 in ms, " + phase, result.millis(99));
      }
    }
  }

  /// A large pinset whose content no daemon has.
  private void large(PinningSystem system, Kubo daemon, Map<String, Double> figures)
      throws Exception {
    Path state = plan.directory().resolve("state.json");
    writeState(state);
    figures.put("import, seconds", system.importState(state));
    Files.delete(state);
    double[] restarts = new double[3];
    for (int i = 0; i < restarts.length; i++) {
      restarts[i] = system.restart();
      Thread.sleep(SETTLE);
    }
    figures.put(RESTART, median(restarts));
    try (Stream<Path> files = Files.walk(system.data())) {
      figures.put("disk, MiB", files.mapToLong(file -> file.toFile().length()).sum() / 1048576.0);
    }
    Thread.sleep(plan.phase());
    figures.put("MiB before the lists", system.residentMiB());
    figures.put(
        "list all pins, seconds", seconds(() -> read(system.clusterPort(), "/allocations", "")));
    figures.put(
        "status of all pins, seconds", seconds(() -> read(system.clusterPort(), "/pins", "")));
    String token = system.pinningToken();
    for (String query :
        List.of("limit=10", "name=file-" + (manyPins - 5), "meta=%7B%22user%22%3A%22u7%22%7D")) {
      Timed page =
          () ->
              read(
                  system.pinningPort(),
                  "/pins?status=queued,pinning,pinned,failed&" + query,
                  token);
      double first = seconds(page);
      figures.put(
          "Pinning Service API page by " + query.substring(0, query.indexOf('=')) + ", ms",
          1000 * (first > 2 ? first : medianSeconds(5, page)));
    }
    figures.put("MiB after the lists", system.residentMiB());
  }

  private void writeState(Path file) throws IOException {
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      for (int i = 0; i < manyPins; i++) {
        out.write(
            """
            {"cid":"%s","type":"pin","name":"file-%d","mode":"recursive","max_depth":-1,\
            "replication_factor_min":1,"replication_factor_max":1,"allocations":["%s"],\
            "metadata":{"user":"u%d"},"timestamp":"%s"}
            """
                .formatted(PinLines.cid(i), i, peer, i % 100, PinLines.created(i)));
      }
    }
  }

  private static void read(int port, String path, String token) throws IOException {
    try (RawHttp http = new RawHttp(port)) {
      int status = http.exchange(RawHttp.request("GET", path, token, ""));
      if (status != 200) {
        throw new IllegalStateException("GET " + path + " returned " + status);
      }
    }
  }

  private static double seconds(Timed work) throws Exception {
    long start = System.nanoTime();
    work.run();
    return (System.nanoTime() - start) / 1e9;
  }

  private static double medianSeconds(int runs, Timed work) throws Exception {
    double[] seconds = new double[runs];
    for (int i = 0; i < runs; i++) {
      seconds[i] = seconds(work);
    }
    return median(seconds);
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }
}
