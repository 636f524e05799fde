package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Sha256;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.LocalContent;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Measures the time from a request to the status `pinned`, with a server, an agent and a real Kubo
/// daemon that already has the blocks. The baseline is direct `pin/add` calls to the same daemon.
final class PinningPart {

  private static final String PEER = "bench";
  private static final int CONNECTIONS = 10;
  private static final int SINGLE_PINS = 500;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  interface Condition {
    boolean holds() throws IOException;
  }

  interface Request {
    void send(RawHttp http, String cid) throws IOException, InterruptedException;
  }

  private final Plan plan;
  private final Report report;
  private final Kubo kubo;
  private final ServerProcess server;
  private final LocalContent content;
  private final int pins;

  private PinningPart(Plan plan, Report report, Kubo kubo, ServerProcess server, Path files) {
    this.plan = plan;
    this.report = report;
    this.kubo = kubo;
    this.server = server;
    this.content = new LocalContent(kubo, files);
    this.pins = plan.quick() ? 500 : 3_000;
  }

  static void run(Plan plan, PinSets sets, Report report) throws Exception {
    Path data = sets.empty("pinning");
    try (Kubo kubo = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                plan, data, "--set", "replication.min=1", "--set", "replication.max=1")) {
      Process agent = ServerProcess.startAgent(plan, List.of(server), kubo.api(), PEER);
      try {
        new PinningPart(plan, report, kubo, server, data.resolve("files")).measure();
      } finally {
        agent.destroy();
        agent.waitFor();
      }
    }
    Disk.deleteTree(data);
  }

  private void measure() throws Exception {
    try (RawHttp admin = new RawHttp(server.adminPort())) {
      await(50, () -> admin.ask("GET", "/v1/peers/" + PEER, "", "").body().contains(kubo.id()));
    }
    List<InTurn.Way> ways = List.of(this::directRate, this::pinfoldRate);
    report.begin();
    ratio("first pins after a start", List.of(directRate(), pinfoldRate()), null);
    InTurn.warmUp(plan.quick() ? 0 : 4, ways);
    report.begin();
    ratio("warm", report.medians(plan.quick() ? 1 : 5, ways), Report.Goal.atLeast(0.8));
    singlePins();
    fairness();
  }

  private void ratio(String state, List<Double> rates, Report.@Nullable Goal goal) {
    report.figure(
        Part.PINNING,
        "request to pinned, " + state + ": ratio to direct pin/add",
        pins,
        rates.get(1) / rates.get(0),
        "",
        goal,
        Report.print(rates.get(1)) + "/s against " + Report.print(rates.get(0)) + "/s");
  }

  private double directRate() throws Exception {
    List<String> cids = content.add(pins);
    long start = System.nanoTime();
    sendAll(kubo.api().getPort(), cids, PinningPart::pinDirectly);
    return pins * 1e9 / (System.nanoTime() - start);
  }

  private double pinfoldRate() throws Exception {
    List<String> cids = content.add(pins);
    long start = System.nanoTime();
    sendAll(server.clusterPort(), cids, PinningPart::pin);
    try (RawHttp admin = new RawHttp(server.adminPort())) {
      String unfinished = "/v1/peers/" + PEER + "/placements?status=queued,pinning,failed&max=1";
      await(50, () -> !admin.ask("GET", unfinished, "", "").orThrow().contains("cid"));
      double rate = pins * 1e9 / (System.nanoTime() - start);
      if (!Set.copyOf(kubo.pins()).containsAll(cids)) {
        throw new IllegalStateException("the daemon lacks pins that are reported as pinned");
      }
      // The last sizes are measured after the last pin, and must not slow the next round.
      await(50, () -> !show(admin, cids.getLast()).contains("\"size_bytes\":0"));
      return rate;
    }
  }

  /// The first half of the pins warms up the code for an idle agent.
  private void singlePins() throws Exception {
    int count = plan.quick() ? SINGLE_PINS / 10 : SINGLE_PINS;
    List<String> cids = content.add(4 * count);
    double[] direct = new double[count];
    double[] pinfold = new double[count];
    try (RawHttp daemon = new RawHttp(kubo.api().getPort());
        RawHttp cluster = new RawHttp(server.clusterPort())) {
      for (int i = 0; i < 2 * count; i++) {
        long start = System.nanoTime();
        pinDirectly(daemon, cids.get(2 * i));
        direct[i % count] = millisSince(start);
        pinfold[i % count] = millisToPinned(cluster, cids.get(2 * i + 1));
        Thread.sleep(10);
      }
    }
    Arrays.sort(direct);
    Arrays.sort(pinfold);
    report.figure(
        Part.PINNING,
        "one pin, request to pinned: median",
        count,
        pinfold[count / 2],
        "ms",
        Report.Goal.atMost(10),
        "p99 %s ms; direct pin/add: median %s ms"
            .formatted(Report.print(pinfold[count * 99 / 100]), Report.print(direct[count / 2])));
  }

  /// One owner requests CIDs that nobody provides. Another then pins and unpins local content.
  private void fairness() throws Exception {
    String cid = content.add(1).getFirst();
    List<String> unavailable = new ArrayList<>();
    for (int i = 0; i < (plan.quick() ? 1_000 : 10_000); i++) {
      unavailable.add(rawCid("unavailable " + i));
    }
    RawHttp.ask(server.adminPort(), "POST", "/v1/owners", "", "{\"name\":\"other\"}").orThrow();
    String token = server.token("other");
    sendAll(
        server.pinningPort(),
        unavailable,
        (http, one) -> http.ask("POST", "/pins", token, "{\"cid\":\"" + one + "\"}").orThrow());
    report.begin();
    try (RawHttp cluster = new RawHttp(server.clusterPort());
        RawHttp admin = new RawHttp(server.adminPort())) {
      long start = System.nanoTime();
      double pin = millisToPinned(cluster, cid);
      cluster.ask("DELETE", "/pins/" + cid, "", "").orThrow();
      await(1, () -> admin.ask("GET", "/v1/pins/" + cid, "", "").status() == 404);
      report.figure(
          Part.PINNING,
          "pin and unpin behind another owner's unavailable CIDs",
          unavailable.size(),
          millisSince(start),
          "ms",
          Report.Goal.atMost(5_000),
          "the pin alone: " + Report.print(pin) + " ms");
    }
  }

  static double millisToPinned(RawHttp cluster, String cid) throws IOException {
    long start = System.nanoTime();
    pin(cluster, cid);
    await(1, () -> cluster.ask("GET", "/pins/" + cid, "", "").orThrow().contains("\"pinned\""));
    return millisSince(start);
  }

  private static double millisSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e6;
  }

  static void pin(RawHttp cluster, String cid) throws IOException {
    cluster.ask("POST", "/pins/" + cid, "", "").orThrow();
  }

  static void pinDirectly(RawHttp daemon, String cid) throws IOException {
    daemon.ask("POST", "/api/v0/pin/add?arg=" + cid, "", "").orThrow();
  }

  private static String show(RawHttp admin, String cid) throws IOException {
    return admin.ask("GET", "/v1/pins/" + cid, "", "").orThrow();
  }

  private static String rawCid(String content) {
    byte[] digest = Sha256.of(content);
    return Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest)).toString();
  }

  static void sendAll(int port, List<String> cids, Request request) throws Exception {
    AtomicInteger next = new AtomicInteger();
    try (ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS)) {
      List<Future<Boolean>> clients = new ArrayList<>();
      for (int i = 0; i < CONNECTIONS; i++) {
        clients.add(
            threads.submit(
                () -> {
                  try (RawHttp http = new RawHttp(port)) {
                    for (int at; (at = next.getAndIncrement()) < cids.size(); ) {
                      request.send(http, cids.get(at));
                    }
                  }
                  return true;
                }));
      }
      for (Future<Boolean> client : clients) {
        client.get();
      }
    }
  }

  static void await(int pollMillis, Condition condition) throws IOException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("no result after " + TIMEOUT.toMinutes() + " minutes");
      }
      LockSupport.parkNanos(pollMillis * 1_000_000L);
    }
  }
}
