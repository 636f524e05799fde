package dev.pinfold.bench.cql;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.Disk;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.systems.Poll;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts the background work of 1, 2, 4 and more servers with all features but the search index.
/// The benchmark writes the changes through its own connection, so the servers' statements are only
/// background work.
final class RangesPart {
  private static final int OWNERS = 64;
  private static final Duration WINDOW = Duration.ofSeconds(40);
  private static final Poll POLL = Poll.every(1_000, Duration.ofHours(2));
  private static final String STATEMENTS = "pinfold_cql_statement_seconds_count";

  private final Plan plan;
  private final BenchRing ring;
  private final Report report;
  private final dev.pinfold.bench.served.harness.Plan commands;
  private final Path input;

  /// The statements per change of one server.
  private double single;

  RangesPart(Plan plan, BenchRing ring, Report report) throws IOException {
    this.plan = plan;
    this.ring = ring;
    this.report = report;
    this.commands =
        dev.pinfold.bench.served.harness.Plan.parse(
            new String[] {
              "--data", ring.directory().toString(), "--jvm", "-XX:TieredStopAtLevel=1"
            },
            Set.of());
    this.input = ring.directory().resolve("pins.json");
  }

  void run() throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(ServerProcess::killAll));
    Disk.replace(
        ring.directory().resolve("webhooks.key"),
        "5a".repeat(32).getBytes(StandardCharsets.US_ASCII));
    PinLines lines = new PinLines(false);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(input))) {
      for (int number = 0; number < plan.pins(); number++) {
        out.write(lines.line(number));
      }
    }
    for (int servers = 1; servers <= plan.servers(); servers *= 2) {
      try (Round round = new Round(servers)) {
        round.run();
      }
    }
  }

  /// The measurements with one number of servers.
  private final class Round implements AutoCloseable {
    private final int count;
    private final String keyspace;
    private final Path archive;
    private final List<ServerProcess> servers = new ArrayList<>();
    private final EventReceiver receiver = new EventReceiver();
    private int written;

    Round(int count) throws IOException {
      this.count = count;
      this.keyspace = "ranges_" + count;
      this.archive = ring.directory().resolve(keyspace + "-backup");
    }

    private void figure(String what, double value, String unit, @Nullable Goal goal) {
      report.figure(Plan.Part.RANGES, what, plan.pins(), value, unit, goal, "servers: " + count);
    }

    private void share(String what, double[] amounts) {
      DoubleSummaryStatistics all = Arrays.stream(amounts).summaryStatistics();
      figure(
          "busiest share of " + what + ", times N",
          count * all.getMax() / all.getSum(),
          "",
          Goal.atMost(1.5));
    }

    void run() throws Exception {
      ring.open(keyspace, 1).close();
      inShares(keyspace, "load", "--pinned", input.toString());
      for (int i = 0; i < count; i++) {
        servers.add(serve(i));
      }
      try (SimulatedPeers _ =
              SimulatedPeers.idle(
                  servers.getFirst(),
                  List.of(PinLines.PEERS.get(0), PinLines.PEERS.get(1), "spare"));
          CqlPinStore store = BenchRing.store(ring.open(keyspace, 1), Clock.systemUTC(), "bench")) {
        try (SimulatedPeers _ =
            SimulatedPeers.idle(servers.getFirst(), PinLines.PEERS.subList(2, 3))) {
          int[] owners = subscribe(store);
          awaitRest();
          figure("live heap of a server", servers.getLast().liveHeapBytes() / 1e6, "MB", null);
          double[] idle = during(_ -> true, () -> Thread.sleep(WINDOW));
          figure(
              "statements of a server without changes",
              Arrays.stream(idle).average().orElseThrow() / WINDOW.toSeconds(),
              "/s",
              Goal.atMost(20));
          changes(store, owners, idle);
          if (count > 1) {
            takeover(store, owners);
          }
        }
        Predicate<String> repair =
            labels -> labels.contains("decide") && labels.contains("\"pins\"");
        Action repairs =
            () -> {
              POLL.until(
                  "the repair has begun",
                  () -> servers.getFirst().scrape().sum("pinfold_repair_transfers") > 0);
              Thread.sleep(WINDOW);
            };
        share("a lost peer's repairs", during(repair, repairs));
      }
      servers.forEach(ServerProcess::close);
      restore();
    }

    private ServerProcess serve(int index) throws IOException {
      List<String> options = new ArrayList<>(List.of(ring.serverOptions(keyspace)));
      Stream.of(
              "backup.to=" + archive,
              "backup.content.to=" + archive + "-content",
              "backup.verify-every=0s",
              "webhooks.allowed-networks=127.0.0.0/8",
              "webhooks.key-file=" + ring.directory().resolve("webhooks.key"),
              "gateway.listen=127.0.0.1:" + ServerProcess.freePorts(1)[0],
              "search.index=never",
              "reallocate-after=1m",
              "repair.transfers=1000")
          .forEach(setting -> options.add("--set=" + setting));
      return ServerProcess.start(
          commands,
          ring.directory().resolve(keyspace + "-" + index),
          options.toArray(String[]::new));
    }

    /// Creates owners with a tier policy and a webhook, and returns their numbers.
    private int[] subscribe(CqlPinStore store) throws IOException {
      int port = servers.getFirst().adminPort();
      Owners owners = new Owners(store.registry(), Clock.systemUTC(), new SecureRandom());
      int[] numbers = new int[OWNERS];
      for (int i = 0; i < OWNERS; i++) {
        RawHttp.ask(
                port,
                "POST",
                "/v1/owners",
                "",
                "{\"name\": \"owner%d\", \"tier\": \"hot\", \"cold_after\": \"30d\"}".formatted(i))
            .orThrow();
        RawHttp.ask(
                port,
                "POST",
                "/v1/owners/owner" + i + "/webhooks",
                "",
                "{\"url\": \"%s\", \"events\": [\"pin.pinned\"]}".formatted(receiver.url()))
            .orThrow();
        numbers[i] = owners.ensure("owner" + i).number();
      }
      return numbers;
    }

    /// Waits for the first backup, and until the scans of all tasks have ended.
    private void awaitRest() throws Exception {
      try (Archive opened = new Archive(new DirectoryTarget(archive), null)) {
        POLL.until("the backup is complete", () -> !Export.list(opened).isEmpty());
      }
      POLL.until(
          "the scans have ended",
          () ->
              Arrays.stream(
                          during(labels -> labels.contains("\"pins\""), () -> Thread.sleep(10_000)))
                      .sum()
                  < 10.0 * count);
    }

    /// Takes new pins to `pinned`, which is three changes each, and waits for their events.
    private void write(CqlPinStore store, int[] owners, int pins)
        throws IOException, InterruptedException {
      for (int end = written + pins; written < end; written += OWNERS) {
        List<Submission> wants =
            IntStream.range(0, OWNERS)
                .mapToObj(i -> Wants.of((long) plan.pins() + written + i, owners[i]))
                .toList();
        List<Submission> reports = new ArrayList<>();
        for (Outcome outcome : store.apply(wants)) {
          Pin pin = Objects.requireNonNull(outcome.orThrow().pin());
          pin.allocations()
              .forEach(
                  peer -> reports.add(Submission.of(new Command.Verify(pin.cid(), peer, true))));
        }
        store.apply(reports).forEach(Outcome::orThrow);
      }
      POLL.until("all events have arrived", () -> receiver.count() >= written);
    }

    private void changes(CqlPinStore store, int[] owners, double[] idle) throws Exception {
      int pins = OWNERS * (plan.quick() ? 8 : 64);
      long start = System.nanoTime();
      double[] sent =
          during(
              _ -> true,
              () -> {
                write(store, owners, pins);
                // The changes are archived.
                Thread.sleep(WINDOW.dividedBy(2));
              });
      double windows = (double) (System.nanoTime() - start) / WINDOW.toNanos();
      Arrays.setAll(sent, i -> sent[i] - idle[i] * windows);
      double perChange = Arrays.stream(sent).sum() / (3 * pins);
      single = count == 1 ? perChange : single;
      figure("statements per change, above those without changes", perChange, "", null);
      figure("the same, relative to one server", perChange / single, "times", Goal.atMost(1.3));
      share("these statements", sent);
    }

    private void takeover(CqlPinStore store, int[] owners) throws Exception {
      servers.removeLast().kill();
      long start = System.nanoTime();
      write(store, owners, OWNERS);
      figure(
          "all owners' events after a kill",
          (System.nanoTime() - start) / 1e9,
          "s",
          Goal.atMost(30));
      servers.add(serve(count - 1));
      awaitRest();
    }

    private void restore() throws Exception {
      String target = keyspace + "_restored";
      try (Cql cql = ring.open(target, 1)) {
        inShares(target, "restore", "--from=" + archive);
        double[] pins = new double[count];
        for (Row row : cql.rows(cql.prepare("SELECT stat, value FROM partition_stats").bind())) {
          String[] stat = Objects.requireNonNull(row.getString("stat")).split("/load-", -1);
          if (stat[0].equals("pins")) {
            pins[Integer.parseInt(stat[1])] += (double) row.getLong("value");
          }
        }
        share("a restore", pins);
      }
    }

    /// Runs a command in as many processes as there are servers.
    private void inShares(String target, String... command) throws Exception {
      Crew.run(
          count,
          (index, _) -> {
            List<String> words = new ArrayList<>(List.of(command));
            words.addAll(List.of(ring.serverOptions(target)));
            words.addAll(
                List.of(
                    "--share=" + new Share(index, count),
                    "--data=" + ring.directory().resolve(target + "-work")));
            ServerProcess.run(commands, words.toArray(String[]::new));
          });
    }

    /// Returns how many of some statements each server sends during an action.
    private double[] during(Predicate<String> labels, Action action)
        throws IOException, InterruptedException {
      double[] before = statements(labels);
      action.run();

      double[] after = statements(labels);
      Arrays.setAll(after, i -> after[i] - before[i]);
      return after;
    }

    private double[] statements(Predicate<String> labels) throws IOException {
      double[] sums = new double[count];
      for (int i = 0; i < count; i++) {
        sums[i] =
            servers.get(i).scrape().samples(STATEMENTS).entrySet().stream()
                .filter(sample -> labels.test(sample.getKey()))
                .mapToDouble(Map.Entry::getValue)
                .sum();
      }
      return sums;
    }

    @Override
    public void close() {
      servers.forEach(ServerProcess::close);
      receiver.close();
    }
  }

  private interface Action {
    void run() throws IOException, InterruptedException;
  }
}
