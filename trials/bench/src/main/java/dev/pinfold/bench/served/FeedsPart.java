package dev.pinfold.bench.served;

import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// What a feed costs writers: servers with and without one, loaded in turn.
record FeedsPart(Plan plan, PinSets sets, Report report) {
  private static final int CLIENTS = 64;
  private static final int ROUNDS = 5;
  private static final double RATE = 1_000;

  void run() throws Exception {
    Map<String, List<String>> ways = new LinkedHashMap<>();
    ways.put("no feed", List.of());
    ways.put(
        "a sink that is away",
        List.of(
            "--set=feeds.f.to=opensearch",
            "--set=feeds.f.url=http://127.0.0.1:" + ServerProcess.freePorts(1)[0]));
    ways.put(
        "Parquet",
        List.of(
            "--set=feeds.f.to=parquet",
            "--set=feeds.f.heartbeat=2s",
            "--set=feeds.f.url=" + sets.empty("lake")));
    ways.put("the search index", List.of(SearchPart.INDEXED));
    List<ServerProcess> servers = new ArrayList<>();
    List<PretendPeers> peers = new ArrayList<>();
    try {
      for (List<String> options : ways.values()) {
        servers.add(
            ServerProcess.start(
                plan, sets.empty("fed-" + servers.size()), options.toArray(String[]::new)));
        peers.add(PretendPeers.start(servers.getLast()));
        post(servers.getLast(), 0, plan.phase().multipliedBy(3));
      }
      List<Double> most = inTurn(servers, 0, OpenLoop.Result::perSecond);
      List<Double> latency = inTurn(servers, RATE, result -> result.millis(50));
      List<String> names = List.copyOf(ways.keySet());
      for (int i = 1; i < names.size(); i++) {
        report.figure(
            Plan.Part.FEEDS,
            "most pins a second with " + names.get(i),
            0,
            most.get(i) / most.getFirst(),
            "times",
            Report.Goal.atLeast(0.98),
            Report.print(most.getFirst()) + "/s without");
        report.figure(
            Plan.Part.FEEDS,
            "p50 at 1,000/s with " + names.get(i),
            0,
            latency.get(i) / latency.getFirst(),
            "times",
            Report.Goal.atMost(1.02),
            Report.print(latency.getFirst()) + " ms without");
      }
    } finally {
      for (PretendPeers each : peers) {
        each.close();
      }
      servers.forEach(ServerProcess::close);
    }
  }

  private List<Double> inTurn(
      List<ServerProcess> servers, double rate, ToDoubleFunction<OpenLoop.Result> figure)
      throws Exception {
    return InTurn.medians(
        ROUNDS,
        servers.stream()
            .<InTurn.Way>map(
                server -> () -> figure.applyAsDouble(post(server, rate, plan.phase().dividedBy(4))))
            .toList());
  }

  private static OpenLoop.Result post(ServerProcess server, double rate, Duration time)
      throws IOException, InterruptedException {
    OpenLoop.Result result =
        new OpenLoop(server.clusterPort(), CLIENTS, rate, time).run(Posts.fresh(Posts.CLUSTER, ""));
    // What its feed has left to do is not to be paid by the next server.
    Thread.sleep(2_000);
    return result;
  }
}
