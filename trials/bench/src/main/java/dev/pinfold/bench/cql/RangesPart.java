package dev.pinfold.bench.cql;

import dev.pinfold.backup.Export;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Counts the background work of a keyspace that grows from one server to 2, 4 and more. The
/// benchmark writes the changes through its own connection, so the servers' statements are only
/// background work and heartbeats.
final class RangesPart {
  private static final String KEYSPACE = "ranges";
  private static final int OWNERS = 64;

  /// The pins of a lost peer. All their repairs can be queued at once.
  private static final int LOST_PINS = 15 * OWNERS;

  /// The most statements per second of a server that has only peers to attend to.
  private static final int RESTING_MAX = 60;

  private static final List<String> HOLDERS = PinLines.PEERS.subList(0, 2);
  private static final Duration WINDOW = Duration.ofSeconds(20);

  /// Contains one scrape, as with the default interval of Prometheus.
  private static final Duration IDLE_WINDOW = Duration.ofMinutes(1);

  private static final Poll POLL = Poll.every(1_000, Duration.ofHours(2));
  private static final Predicate<String> PINS = labels -> labels.contains("\"pins\"");

  private final Plan plan;
  private final BenchRing ring;
  private final Report report;
  private final KeyspaceServers servers;
  private final EventReceiver receiver = new EventReceiver();
  private final int[] owners = new int[OWNERS];
  private int written;

  /// The statements per change of a single server.
  private double singlePerChange;

  RangesPart(Plan plan, BenchRing ring, Report report) throws IOException {
    this.plan = plan;
    this.ring = ring;
    this.report = report;
    this.servers = new KeyspaceServers(ring, KEYSPACE, ring.directory().resolve("ranges-backup"));
  }

  void run() throws Exception {
    try (receiver;
        servers) {
      report.note("loading the pins");
      servers.load(plan.pins());
      servers.add();
      try (SimulatedPeers _ = SimulatedPeers.resting(servers.first());
          CqlPinStore store = BenchRing.store(ring.open(KEYSPACE, 1), Clock.systemUTC(), "bench")) {
        subscribe(store);
        Export _ = servers.awaitBackup();
        for (int count = plan.firstServers(); count <= plan.servers(); count *= 2) {
          measure(store, count);
        }
      }
    }
  }

  private void measure(CqlPinStore store, int count) throws Exception {
    report.note("servers: " + count);
    while (servers.count() < count) {
      servers.add();
    }
    awaitRest();
    double[] idle = servers.during(_ -> true, () -> Thread.sleep(IDLE_WINDOW));
    figure(
        "statements of a server without changes",
        Arrays.stream(idle).average().orElseThrow() / IDLE_WINDOW.toSeconds(),
        "/s",
        Goal.atMost(20));
    changes(store, idle);
    figure("live heap of a server", servers.last().liveHeapBytes() / 1e6, "MB", null);
    repairs(store);
    if (count > 1) {
      takeover(store);
      start(store);
    }
  }

  /// Adds a server, and counts what it reads of the table `pins`.
  private void start(CqlPinStore store) throws Exception {
    servers.add();
    awaitRest();
    int count = servers.count();
    figure(
        "pages of pins read by a server that starts",
        servers.statements(PINS)[count - 1],
        "",
        null);
    double scanned =
        servers.last().scrape().samples("pinfold_task_items_total").entrySet().stream()
            .filter(sample -> sample.getKey().contains("pin-health"))
            .mapToDouble(Map.Entry::getValue)
            .sum();
    figure(
        "share of the pins in its health scan, times N",
        count * scanned / (double) store.pinCount(),
        "",
        Goal.atMost(1.5));
  }

  private void figure(String what, double value, String unit, @Nullable Goal goal) {
    String note = "servers: " + servers.count();
    report.figure(Plan.Part.RANGES, what, plan.pins(), value, unit, goal, note);
  }

  private void share(String what, double[] amounts) {
    DoubleSummaryStatistics all = Arrays.stream(amounts).summaryStatistics();
    report.figure(
        Plan.Part.RANGES,
        "busiest share of " + what + ", times N",
        plan.pins(),
        amounts.length * all.getMax() / all.getSum(),
        "",
        Goal.atMost(1.5),
        "servers: " + amounts.length);
  }

  /// Creates owners with a tier policy and a webhook.
  private void subscribe(CqlPinStore store) throws IOException {
    int port = servers.first().adminPort();
    Owners stored = new Owners(store.registry(), Clock.systemUTC(), new SecureRandom());
    String webhook = "{\"url\": \"%s\", \"events\": [\"pin.pinned\"]}".formatted(receiver.url());
    for (int i = 0; i < OWNERS; i++) {
      String owner =
          "{\"name\": \"owner%d\", \"tier\": \"hot\", \"cold_after\": \"30d\"}".formatted(i);
      RawHttp.ask(port, "POST", "/v1/owners", "", owner).orThrow();
      RawHttp.ask(port, "POST", "/v1/owners/owner" + i + "/webhooks", "", webhook).orThrow();
      owners[i] = stored.ensure("owner" + i).number();
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  /// Waits until the scans of all tasks and the changes of the owners' policies have ended.
  private void awaitRest() throws Exception {
    POLL.until(
        "the servers are at rest",
        () -> {
          double[] pages = servers.statements(PINS);
          double[] all = servers.during(_ -> true, () -> Thread.sleep(WINDOW.dividedBy(2)));
          return Arrays.equals(pages, servers.statements(PINS))
              && Arrays.stream(all).allMatch(sent -> sent < RESTING_MAX * WINDOW.toSeconds() / 2.0);
        });
  }

  /// Takes new pins to `pinned`, which is three changes each, and waits for their events.
  private void write(CqlPinStore store, int pins, List<String> peers)
      throws IOException, InterruptedException {
    for (int end = written + pins; written < end; written += OWNERS) {
      List<Submission> wants =
          IntStream.range(0, OWNERS)
              .mapToObj(i -> Wants.on(peers, (long) plan.pins() + written + i, owners[i]))
              .toList();
      List<Submission> reports = new ArrayList<>();
      for (Outcome outcome : store.apply(wants)) {
        Pin pin = Objects.requireNonNull(outcome.orThrow().pin());
        peers.forEach(
            peer -> reports.add(Submission.of(new Command.Verify(pin.cid(), peer, true))));
      }
      store.apply(reports).forEach(Outcome::orThrow);
    }
    POLL.until("all events have arrived", () -> receiver.count() >= written);
  }

  private void changes(CqlPinStore store, double[] idle) throws Exception {
    int pins = OWNERS * (plan.quick() ? 8 : 64);
    long start = System.nanoTime();
    double[] sent =
        servers.during(
            _ -> true,
            () -> {
              write(store, pins, HOLDERS);
              // The changes are archived.
              Thread.sleep(WINDOW);
            });
    double windows = secondsSince(start) / IDLE_WINDOW.toSeconds();
    Arrays.setAll(sent, i -> sent[i] - idle[i] * windows);
    double perChange = Arrays.stream(sent).sum() / (3 * pins);
    singlePerChange = servers.count() == 1 ? perChange : singlePerChange;
    figure("statements per change, above those without changes", perChange, "", null);
    if (plan.firstServers() == 1) {
      figure(
          "the same, relative to one server",
          perChange / singlePerChange,
          "times",
          Goal.atMost(1.3));
    }
    share("these statements", sent);
  }

  private void repairs(CqlPinStore store) throws Exception {
    String lost = "lost" + servers.count();
    long first = (long) plan.pins() + written;
    try (SimulatedPeers _ = SimulatedPeers.idle(servers.first(), List.of(lost))) {
      write(store, LOST_PINS, List.of(HOLDERS.getFirst(), lost));
    }
    double[] assigned =
        servers.during(
            PINS.and(labels -> labels.contains("decide")),
            () -> POLL.until("all repairs are queued", () -> transfers() >= LOST_PINS));
    share("a lost peer's repairs", assigned);
    List<Cid> cids =
        LongStream.range(first, first + LOST_PINS).mapToObj(PinLines::cid).map(Cid::parse).toList();
    for (Pin pin : PinBatches.existing(store, cids)) {
      for (String peer : PinLines.PEERS.subList(1, PinLines.PEERS.size())) {
        if (pin.allocations().contains(peer)) {
          store.apply(new Command.Verify(pin.cid(), peer, true)).orThrow();
        }
      }
    }
    POLL.until("all repairs are complete", () -> transfers() == 0);
  }

  private double transfers() throws IOException {
    return servers.first().scrape().sum("pinfold_repair_transfers");
  }

  private void takeover(CqlPinStore store) throws Exception {
    String note = "servers: " + servers.count();
    servers.killLast();
    long start = System.nanoTime();
    write(store, OWNERS, HOLDERS);
    String what = "all owners' events after a kill";
    report.figure(
        Plan.Part.RANGES, what, plan.pins(), secondsSince(start), "s", Goal.atMost(30), note);
  }
}
