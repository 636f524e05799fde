package dev.pinfold.bench.served;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/// Measures the rate from request to `pinned` on the operator's own peers, with and without 1,000
/// followers of a published pinset.
///
/// Each follower checks once per minute on a new connection, and downloads the index and ten pages,
/// as if ten published pins had changed. The measured pins belong to another owner.
final class FollowersPart {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int FOLLOWERS = 1_000;
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final int CHANGED_PAGES = 10;
  private static final int CONNECTIONS = 16;
  private static final String PINSET = "/pinsets/bench";

  private final Plan plan;
  private final PinSets sets;
  private final Report report;
  private final int pinsPerRound;

  FollowersPart(Plan plan, PinSets sets, Report report) {
    this.plan = plan;
    this.sets = sets;
    this.report = report;
    this.pinsPerRound = CONNECTIONS * (plan.quick() ? 250 : 2_000);
  }

  void run() throws Exception {
    int published = plan.sizes().getFirst();
    Path data = sets.empty("followers");
    sets.load(data, new PinLines(false), published, "--pinned");
    try (ServerProcess server = ServerProcess.start(plan, data);
        SimulatedPeers agents =
            SimulatedPeers.working(List.of(server), PinLines.PEERS, Duration.ZERO)) {
      String publication = "{\"owner\":\"" + PinSets.OWNER + "\"}";
      RawHttp.ask(server.adminPort(), "PUT", "/v1/publications/bench", "", publication).orThrow();
      RawHttp.ask(server.adminPort(), "POST", "/v1/owners", "", "{\"name\":\"own\"}").orThrow();
      server.await(server.pinningPort(), PINSET);
      Pinning alone = new Pinning(server, agents);
      Pinning followed = new Pinning(server, agents);
      List<InTurn.Way> ways = List.of(alone::round, () -> withFollowers(server, followed));
      InTurn.warmUp(3, ways);
      alone.processorNanos = 0;
      followed.processorNanos = 0;
      int rounds = 7;
      List<Double> rates = report.medians(rounds, ways);
      double pins = 1e3 * rounds * pinsPerRound;
      figure("pinned, no followers", published, rates.getFirst(), alone.processorNanos / pins);
      figure("pinned, 1,000 followers", published, rates.getLast(), followed.processorNanos / pins);
      report.figure(
          Part.FOLLOWERS,
          "with followers relative to without",
          published,
          rates.getLast() / rates.getFirst(),
          "x",
          Report.Goal.atLeast(0.9),
          "");
    }
    PinSets.delete(data);
  }

  private void figure(String work, int published, double rate, double micros) {
    String note = Report.print(micros) + " us of the server's processor time per pin";
    report.figure(Part.FOLLOWERS, work, published, rate, "/s", null, note);
  }

  /// Runs rounds of pins, and sums the server's processor time.
  private final class Pinning {
    private final ServerProcess server;
    private final SimulatedPeers agents;
    private final LongFunction<byte[]> requests;
    private long processorNanos;

    Pinning(ServerProcess server, SimulatedPeers agents) throws IOException {
      this.server = server;
      this.agents = agents;
      this.requests = Posts.fresh(Posts.PINNING, server.token("own"));
    }

    /// Returns the pins per second.
    double round() throws IOException, InterruptedException {
      long processor = server.processorNanos();
      long start = System.nanoTime();
      long expected = agents.assignments() + 2L * pinsPerRound;
      Crew.run(CONNECTIONS, (_, _) -> post());
      while (agents.assignments() < expected) {
        Thread.sleep(2);
      }
      processorNanos += server.processorNanos() - processor;
      return pinsPerRound * 1e9 / (System.nanoTime() - start);
    }

    private void post() throws IOException {
      try (RawHttp http = new RawHttp(server.pinningPort())) {
        for (int i = 0; i < pinsPerRound / CONNECTIONS; i++) {
          int status = http.exchange(requests.apply(i));
          if (status >= 300) {
            throw new IOException("the server rejected a pin with status " + status);
          }
        }
      }
    }
  }

  private static double withFollowers(ServerProcess server, Pinning pinning) throws Exception {
    List<Future<?>> checks = new CopyOnWriteArrayList<>();
    double rate;
    try (ExecutorService followers = Executors.newVirtualThreadPerTaskExecutor();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      Future<?> _ =
          timer.scheduleAtFixedRate(
              () -> checks.add(followers.submit(() -> check(server.pinningPort()))),
              0,
              INTERVAL.toNanos() / FOLLOWERS,
              TimeUnit.NANOSECONDS);
      rate = pinning.round();
    }
    for (Future<?> check : checks) {
      check.get();
    }
    return rate;
  }

  private static boolean check(int port) throws IOException {
    try (RawHttp http = new RawHttp(port)) {
      JsonNode pages = JSON.readTree(http.ask("GET", PINSET, "", "").orThrow()).path("pages");
      for (int i = 0; i < CHANGED_PAGES; i++) {
        String page = pages.path(ThreadLocalRandom.current().nextInt(pages.size())).asText();
        int status = http.exchange(RawHttp.request("GET", PINSET + "/" + page, "", ""));
        if (status != 200) {
          throw new IOException("the server returned " + status + " for a page");
        }
      }
    }
    return true;
  }
}
