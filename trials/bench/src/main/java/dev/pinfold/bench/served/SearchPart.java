package dev.pinfold.bench.served;

import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;

/// Measures list queries with and without the search index, and the index's build time and size.
record SearchPart(Plan plan, PinSets sets, Report report) {
  static final String INDEXED = "--set=search.index=always";
  private static final double MILLIS = 20;

  void run() throws IOException, InterruptedException {
    int pins = plan.pins();
    Path data = sets.imported(pins, false);
    List<ListKinds> kinds =
        ListKinds.all().stream()
            .filter(kind -> kind.words().matches("(part|prefix).*|.*two keys"))
            .toList();
    boolean isNew = Files.notExists(data.resolve("search-index"));
    Map<ListKinds, Double> medians = new HashMap<>();
    try (ServerProcess server = ServerProcess.start(plan, data, INDEXED);
        SimulatedPeers _ = SimulatedPeers.idle(server)) {
      long start = System.nanoTime();
      awaitFeeds(server);
      if (isNew) {
        report.figure(
            Plan.Part.SEARCH,
            "building the index",
            pins,
            pins * 1e9 / (System.nanoTime() - start),
            "/s",
            null,
            "");
      }
      String token = server.token(PinSets.OWNER);
      LongFunction<byte[]> words =
          new ListKinds("", n -> "q=DATASET+" + n + ".c").requests("/v1/search?", "", pins);
      // Warms up all kinds together, so that none is recompiled while it is measured.
      for (int round = 0; round < 4; round++) {
        warm(server.adminPort(), words);
        for (ListKinds kind : kinds) {
          warm(server.pinningPort(), kind.requests("/pins?", token, pins));
        }
      }
      for (ListKinds kind : kinds) {
        medians.put(
            kind, time(kind.words(), server.pinningPort(), kind.requests("/pins?", token, pins)));
      }
      time("search, two words", server.adminPort(), words);
    }
    report.figure(
        Plan.Part.SEARCH,
        "disk per pin",
        pins,
        (double) PinSets.bytes(data.resolve("search-index")) / pins,
        "bytes",
        null,
        "");
    Path aside = Files.move(data.resolve("search-index"), sets.empty("index-aside"));
    try (ServerProcess server = ServerProcess.start(plan, data, "--set=search.index=never");
        SimulatedPeers _ = SimulatedPeers.idle(server);
        RawHttp http = new RawHttp(server.pinningPort())) {
      String token = server.token(PinSets.OWNER);
      for (ListKinds kind : kinds) {
        double millis = alone(http, kind.requests("/pins?", token, pins));
        report.figure(
            Plan.Part.SEARCH,
            kind.words() + ", store / index",
            pins,
            millis / Objects.requireNonNull(medians.get(kind)),
            "times",
            null,
            Report.print(millis) + " ms");
      }
    } finally {
      Files.move(aside, data.resolve("search-index"));
    }
  }

  /// The median of the requests that begin within three seconds.
  private static double alone(RawHttp http, LongFunction<byte[]> requests) throws IOException {
    List<Long> nanos = new ArrayList<>();
    for (long end = System.nanoTime() + 3_000_000_000L; System.nanoTime() < end; ) {
      long start = System.nanoTime();
      if (http.exchange(requests.apply(nanos.size())) != 200) {
        throw new IOException("a list failed");
      }
      nanos.add(System.nanoTime() - start);
    }
    return nanos.stream().sorted().toList().get(nanos.size() / 2) / 1e6;
  }

  private void warm(int port, LongFunction<byte[]> requests)
      throws IOException, InterruptedException {
    new OpenLoop(port, 1, 0, plan.phase().dividedBy(6)).run(index -> requests.apply(-1 - index));
  }

  private double time(String words, int port, LongFunction<byte[]> requests)
      throws IOException, InterruptedException {

    OpenLoop.Result result = new OpenLoop(port, 8, 50, plan.phase()).run(requests);
    report.figure(
        Plan.Part.SEARCH,
        words + ", p99",
        plan.pins(),
        result.millis(99),
        "ms",
        Report.Goal.atMost(MILLIS),
        "p50 " + Report.print(result.millis(50)) + " ms, " + result.failed() + " failed");
    return result.millis(50);
  }

  /// Waits until the one feed of a server has all changes.
  static void awaitFeeds(ServerProcess server) throws IOException, InterruptedException {
    try (RawHttp http = new RawHttp(server.adminPort())) {
      while (!http.ask("GET", "/v1/feeds", "", "").body().contains("following")) {
        Thread.sleep(200);
      }
    }
  }
}
