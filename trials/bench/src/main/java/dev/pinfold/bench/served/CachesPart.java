package dev.pinfold.bench.served;

import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Compares reads of hot pins on Cassandra with and without the caches.
record CachesPart(Plan plan, PinSets sets, Report report) {
  private static final int PINS = 300;

  void run() throws Exception {
    Path directory = Files.createDirectories(sets.empty("caches"));
    try (Ring ring = Ring.start(1, directory, RingOptions.defaults().withOptimizingCompiler());
        SystemProcess redis = Systems.redis()) {
      InetSocketAddress node = ring.contactPoints().getFirst();
      List<String> cql =
          List.of(
              "--store=cql",
              "--instant-peers=2",
              "--set=cql.development=true",
              "--cql-hosts=" + node.getAddress().getHostAddress() + ":" + node.getPort());
      String[] cached =
          Stream.concat(
                  cql.stream(),
                  Stream.of(
                      "--set=redis.url=" + redis.url("redis", ""),
                      "--set=redis.secret-file="
                          + Files.writeString(directory.resolve("password"), Systems.SECRET)))
              .toArray(String[]::new);
      try (ServerProcess plain =
              ServerProcess.start(plan, directory.resolve("plain"), cql.toArray(String[]::new));
          ServerProcess one = ServerProcess.start(plan, directory.resolve("one"), cached);
          ServerProcess two = ServerProcess.start(plan, directory.resolve("two"), cached)) {
        measure(plain, one, two);
      }
    }
  }

  private void measure(ServerProcess plain, ServerProcess one, ServerProcess two) throws Exception {
    each(one, "POST", "/pins/");
    List<Double> rates = report.medians(5, List.<InTurn.Way>of(() -> rate(plain), () -> rate(two)));
    figure(
        "reads/s, both levels / none",
        rates.getLast() / rates.getFirst(),
        Report.print(rates.getFirst()) + "/s without");
    InTurn.Way ofRedis =
        () -> {
          // All that is kept ends; then the other server fills Redis.
          Thread.sleep(10_000);
          each(one, "GET", "/allocations/");
          return each(two, "GET", "/allocations/");
        };
    List<Double> micros =
        report.medians(
            3,
            List.of(
                () -> each(plain, "GET", "/allocations/"),
                ofRedis,
                () -> each(two, "GET", "/allocations/")));
    figure(
        "read latency, store / Redis",
        micros.get(0) / micros.get(1),
        Report.print(micros.get(0)) + " us from the store");
    figure("read latency, store / in-process cache", micros.get(0) / micros.get(2), "");
  }

  private double rate(ServerProcess server) throws IOException, InterruptedException {
    List<byte[]> requests =
        IntStream.range(0, PINS)
            .mapToObj(pin -> RawHttp.request("GET", "/allocations/" + PinLines.cid(pin), "", ""))
            .toList();
    return new OpenLoop(server.clusterPort(), 16, 0, plan.phase().dividedBy(2))
        .run(index -> requests.get((int) (index % PINS)))
        .perSecond();
  }

  /// Asks for each pin in turn, and returns the microseconds of one.
  private static double each(ServerProcess server, String method, String path) throws IOException {
    try (RawHttp http = new RawHttp(server.clusterPort())) {
      long start = System.nanoTime();
      for (int pin = 0; pin < PINS; pin++) {
        RawHttp.Answer answer = http.ask(method, path + PinLines.cid(pin), "", "");
        if (answer.status() != 200) {
          throw new IOException(answer.toString());
        }
      }
      return (System.nanoTime() - start) / 1e3 / PINS;
    }
  }

  private void figure(String work, double times, String note) {
    report.figure(Plan.Part.CACHES, work, PINS, times, "times", null, note);
  }
}
