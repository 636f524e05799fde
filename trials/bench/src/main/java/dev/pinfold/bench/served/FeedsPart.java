package dev.pinfold.bench.served;

import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.regex.Pattern;

/// Measures the cost of a feed to writers that saturate the CPU, by alternately pausing and
/// resuming the feed on one server.
record FeedsPart(Plan plan, PinSets sets, Report report) {
  private static final int CLIENTS = 64;
  private static final int ROUNDS = 7;

  void run() throws Exception {
    measure(
        "an unavailable sink",
        "f",
        "--set=feeds.f.to=opensearch",
        "--set=feeds.f.url=http://127.0.0.1:" + ServerProcess.freePorts(1)[0]);
    measure(
        "Parquet",
        "f",
        "--set=feeds.f.to=parquet",
        "--set=feeds.f.heartbeat=1s",
        "--set=feeds.f.url=" + sets.empty("lake"));
    measure("the search index", "index", SearchPart.INDEXED);
  }

  private void measure(String words, String feed, String... options) throws Exception {
    try (ServerProcess server = ServerProcess.start(plan, sets.empty("fed"), options);
        SimulatedPeers _ = SimulatedPeers.idle(server)) {
      // Few clients leave a core to the compiler.
      post(server, 4, plan.phase().multipliedBy(2));
      double[] ratios = new double[ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        ratios[round] =
            after(server, feed, "resume", "\"lag_ms\":\\d{1,3},|\"failure\"")
                / after(server, feed, "pause", "paused");
      }
      Arrays.sort(ratios);
      report.figure(
          Plan.Part.FEEDS,
          "maximum pins/s with " + words,
          server.scrape().pins(),
          ratios[ROUNDS / 2],
          "times",
          Report.Goal.atLeast(0.98),
          "from " + Report.print(ratios[0]) + " to " + Report.print(ratios[ROUNDS - 1]));
    }
  }

  /// The rate when the feed has fulfilled an order, as a pattern in its status shows.
  private double after(ServerProcess server, String feed, String order, String done)
      throws IOException, InterruptedException {
    try (RawHttp http = new RawHttp(server.adminPort())) {
      http.ask("POST", "/v1/feeds/" + feed + "/" + order, "", "");
      while (!Pattern.compile(done)
          .matcher(http.ask("GET", "/v1/feeds/" + feed, "", "").body())
          .find()) {
        Thread.sleep(50);
      }
    }
    return post(server, CLIENTS, plan.phase().dividedBy(5));
  }

  private static double post(ServerProcess server, int clients, Duration time)
      throws IOException, InterruptedException {
    return new OpenLoop(server.clusterPort(), clients, 0, time)
        .run(Posts.fresh(Posts.CLUSTER, ""))
        .perSecond();
  }
}
