package dev.pinfold.bench.served;

import dev.pinfold.bench.Crew;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.PinsPostgresPeer;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import dev.pinfold.bench.served.harness.SyncedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;

/// Measures durable single-pin requests on 64 connections: during the server's first minute, then
/// against PostgreSQL with as many connections, and finally the latency at half the maximum rate.
final class PostPart {

  private static final int CLIENTS = 64;
  private static final double TIMES_POSTGRES = 6;
  private static final double MILLIS = 15;
  private static final double COLD_TO_WARM = 0.7;
  private static final Duration ROUND = Duration.ofSeconds(5);

  /// Long enough for flushes and a compaction.
  private static final Duration LATENCIES = Duration.ofSeconds(90);

  private static final byte[] NOTHING = RawHttp.request("GET", "/health/live", "", "");

  private final Plan plan;
  private final Part part;
  private final Report report;

  PostPart(Plan plan, Part part, Report report) {
    this.plan = plan;
    this.part = part;
    this.report = report;
  }

  /// Posts to one API, and the processor time that the server takes for them.
  private static final class Way implements InTurn.Way {
    private final ServerProcess server;
    private final Posts posts;
    private final LongFunction<byte[]> requests;
    private long processorNanos;
    private long answers;

    Way(ServerProcess server, Posts posts, String token) {
      this.server = server;
      this.posts = posts;
      this.requests = Posts.fresh(posts, token);
    }

    OpenLoop.Result loop(double perSecond, Duration time) throws IOException, InterruptedException {
      long before = server.processorNanos();
      OpenLoop.Result result =
          new OpenLoop(posts.port(server), CLIENTS, perSecond, time).run(requests);
      processorNanos += server.processorNanos() - before;
      answers += result.nanos().getTotalCount();
      return result;
    }

    @Override
    public double run() throws IOException, InterruptedException {
      OpenLoop.Result result = loop(0, ROUND);
      if (result.failed() > 0) {
        throw new IllegalStateException(result.failed() + " of the posts have failed");
      }
      return result.perSecond();
    }

    /// The processor time of a pin since this was last asked.
    String cost() {
      String cost = processorNanos / answers / 1_000 + " us of CPU per pin";
      processorNanos = 0;
      answers = 0;
      return cost;
    }
  }

  void run(Path data) throws Exception {
    try (ServerProcess server = ServerProcess.start(plan, data);
        SimulatedPeers _ = SimulatedPeers.idle(server)) {
      String token = server.token(PinSets.OWNER);
      List<Way> ways = new ArrayList<>();
      for (Posts posts : Posts.values()) {
        ways.add(new Way(server, posts, token));
      }
      List<Double> cold = firstMinute(ways.getFirst());
      report.note("warming up");
      InTurn.warmUpWhileCold(plan.quick() ? 1 : 12, ways);
      ways.forEach(Way::cost);
      List<Double> warm = warm(server, ways);
      figure(
          server,
          "from the 5th to the 10th second / warm",
          cold.get(1) / warm.getFirst(),
          "times",
          COLD_TO_WARM,
          "");
      for (int i = 0; i < ways.size(); i++) {
        latency(server, ways.get(i), Objects.requireNonNullElse(plan.rate(), warm.get(i) / 2));
      }
      limits(server, data, Objects.requireNonNullElse(plan.rate(), warm.getFirst() / 2));
    }
  }

  private List<Double> firstMinute(Way way) throws IOException, InterruptedException {
    List<Double> rates = new ArrayList<>();
    for (int round = 0; round < (plan.quick() ? 4 : 12); round++) {
      report.begin();
      rates.add(way.run());
      String work = way.posts.words() + ", from second " + round * ROUND.toSeconds();
      report.figure(
          part, work, way.server.scrape().pins(), rates.getLast(), "/s", null, way.cost());
    }
    return rates;
  }

  private List<Double> warm(ServerProcess server, List<Way> own) throws Exception {
    List<InTurn.Way> ways = new ArrayList<>(own);

    ways.add(
        () -> new OpenLoop(server.adminPort(), CLIENTS, 0, ROUND).run(_ -> NOTHING).perSecond());
    boolean compared = plan.peerPins() > 0 && part == Part.POST;
    List<Double> rates;
    try (PinsPostgresPeer peer = compared ? new PinsPostgresPeer() : null) {
      if (peer != null) {
        AtomicLong next = new AtomicLong();
        ways.add(() -> single(peer, next));
      }
      InTurn.warmUp(1, ways.subList(own.size(), ways.size()));
      report.begin();
      rates = report.medians(plan.quick() ? 3 : 5, ways);
    }
    long pins = server.scrape().pins();
    for (int i = 0; i < own.size(); i++) {
      report.figure(
          part, own.get(i).posts.words(), pins, rates.get(i), "/s", null, own.get(i).cost());
      if (compared) {
        String note = "PostgreSQL " + Report.print(rates.getLast()) + "/s";
        figure(
            server,
            "  / PostgreSQL",
            rates.get(i) / rates.getLast(),
            "times",
            TIMES_POSTGRES,
            note);
      }
    }
    report.figure(part, "baseline: GET /health/live", pins, rates.get(own.size()), "/s", null, "");
    return rates;
  }

  private void figure(
      ServerProcess server, String work, double value, String unit, double least, String note)
      throws IOException {
    report.figure(part, work, server.scrape().pins(), value, unit, Goal.atLeast(least), note);
  }

  private void latency(ServerProcess server, Way way, double perSecond)
      throws IOException, InterruptedException {
    report.begin();
    OpenLoop.Result result = way.loop(perSecond, plan.quick() ? plan.phase() : LATENCIES);
    Histogram nanos = result.nanos();
    report.figure(
        part,
        String.format(Locale.ROOT, "%s, p99 at %,.0f/s", way.posts.words(), perSecond),
        server.scrape().pins(),
        result.millis(99),
        "ms",
        Goal.atMost(MILLIS),
        String.format(
            Locale.ROOT,
            "p50 %.1f p99.9 %.1f max %.0f ms%s",
            result.millis(50),
            result.millis(99.9),
            nanos.getMaxValue() / 1e6,
            result.failed() == 0 ? "" : ", " + result.failed() + " FAILED"));
  }

  /// The latencies of what no post can do without: an answer, and a sync.
  private void limits(ServerProcess server, Path data, double perSecond)
      throws IOException, InterruptedException {
    OpenLoop empty = new OpenLoop(server.adminPort(), CLIENTS, perSecond, plan.phase());
    report.begin();
    double answer = empty.run(_ -> NOTHING).millis(99);
    report.figure(part, "baseline: GET /health/live, p99", 0, answer, "ms", null, "");
    Histogram synced = SyncedLog.latencies(data.resolve("synced"), perSecond, plan.phase());
    double sync = synced.getValueAtPercentile(99) / 1e6;
    report.figure(part, "baseline: append and fsync, p99", 0, sync, "ms", null, "");
  }

  /// The rate of PostgreSQL in one round, from the moment when all clients are connected.
  private static double single(PinsPostgresPeer peer, AtomicLong next) throws Exception {
    PinLines lines = new PinLines(false);
    List<PinsPostgresPeer.Client> clients = new ArrayList<>();
    try {
      while (clients.size() < CLIENTS) {
        clients.add(peer.new Client());
      }
      long from = next.get();
      long start = System.nanoTime();
      Crew.run(
          CLIENTS,
          (member, crew) -> {
            while (!crew.hasFailed() && System.nanoTime() - start < ROUND.toNanos()) {
              clients.get(member).put(List.of(lines.imported(next.getAndIncrement())));
            }
          });
      return (next.get() - from) / ((System.nanoTime() - start) / 1e9);
    } finally {
      for (PinsPostgresPeer.Client client : clients) {
        client.close();
      }
    }
  }
}
