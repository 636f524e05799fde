package dev.pinfold.acceptance.feeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import dev.pinfold.systems.Zipf;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the reads that each cache level serves under a Zipf distribution. Two servers share a
/// keyspace and Redis, and each is behind its own Varnish.
///
/// Entries expire, so the hit rate depends on the request rate. The reads are therefore paced, and
/// the result includes the rate that was reached. No assertion depends on it.
@Tag("feeds")
class CacheHitRateTest {
  private static final int PINS = Integer.getInteger("cache.pins", 200);
  private static final int READS_PER_SECOND = Integer.getInteger("cache.rate", 40);
  private static final int SECONDS = Integer.getInteger("cache.seconds", 5);
  private static final int CLIENTS = 16;

  @TempDir Path directory;

  private final Random random = new Random(1);
  private final Zipf ranks = new Zipf(PINS, 1);
  private final List<String> cids =
      IntStream.range(0, PINS).mapToObj(rank -> Cids.of("rank " + rank)).toList();

  @Test
  void read_zipfDistribution_isCountedAtExactlyOneLevel() throws Exception {
    try (SystemProcess redis = Systems.redis();
        ServerProcess one = serve("one", redis);
        ServerProcess two = serve("two", redis);
        SystemProcess first = varnish(one);
        SystemProcess second = varnish(two)) {
      importPins(one);
      List<ServerProcess> servers = List.of(one, two);
      for (ServerProcess server : servers) {
        Await.until("the cache is usable", () -> metric(server, "pinfold_cache_usable") == 1);
      }
      measure("without proxies", servers, List.of(one.cluster(), two.cluster()));
      measure(
          "with proxies",
          servers,
          List.of(Http.at(first.url("http", "")), Http.at(second.url("http", ""))));
    }
  }

  private ServerProcess serve(String name, SystemProcess redis) throws Exception {
    Path password = Files.writeString(directory.resolve(name + "-password"), Systems.SECRET);
    return ServerProcess.start(
        "hit-rate-" + name,
        directory.resolve(name),
        OnCql.options(
            0,
            "hit_rate",
            "--store=cql",
            // The proxy forwards requests without credentials.
            "--set=open-to-network=true",
            "--set=http-cache.shared-for=10s",
            "--set=redis.url=" + redis.url("redis", ""),
            "--set=redis.secret-file=" + password));
  }

  private static SystemProcess varnish(ServerProcess server) throws Exception {
    return Systems.varnish(
        Files.readString(Path.of("../../etc/varnish.vcl"))
            .replace("9097", String.valueOf(server.cluster().base().getPort())));
  }

  private void importPins(ServerProcess server) throws Exception {
    Path file =
        Files.write(
            directory.resolve("pins.json"),
            cids.stream().map(cid -> "{\"cid\": \"" + cid + "\"}").toList());
    PinfoldCommand.run("import", "--admin", server.admin().base().toString(), file.toString())
        .expect(0);
  }

  private void measure(String title, List<ServerProcess> servers, List<Http> fronts)
      throws Exception {
    read(fronts, SECONDS / 3); // Warms the caches.
    Map<String, Long> before = serverReads(servers);
    long start = System.nanoTime();
    long proxyHits = read(fronts, SECONDS);
    double seconds = (System.nanoTime() - start) / 1e9;
    Map<String, Long> served = new LinkedHashMap<>(Map.of("proxy", proxyHits));
    serverReads(servers)
        .forEach((level, count) -> served.put(level, count - before.getOrDefault(level, 0L)));

    long reads = (long) READS_PER_SECOND * SECONDS;
    long hits = reads - served.getOrDefault("store", 0L);
    System.out.printf(
        "%s: %d reads of %d pins at %.0f/s, served by %s, combined hit rate %.1f%%%n",
        title, reads, PINS, reads / seconds, served, 100.0 * hits / reads);
    assertEquals(
        reads, served.values().stream().mapToLong(Long::longValue).sum(), served::toString);
    assertTrue(hits > 0 && hits < reads, served::toString);
  }

  /// Sends each read to a random front, and returns the number that a proxy served.
  private long read(List<Http> fronts, int seconds) throws Exception {
    List<Future<Http.Answer>> answers = new ArrayList<>();
    try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
      long start = System.nanoTime();
      for (long i = 0; i < (long) READS_PER_SECOND * seconds; i++) {
        Thread.sleep(
            Duration.ofSeconds(i)
                .dividedBy(READS_PER_SECOND)
                .minusNanos(System.nanoTime() - start));
        Http front = fronts.get(random.nextInt(fronts.size()));
        String path = "/allocations/" + cids.get(ranks.next(random));
        answers.add(clients.submit(() -> front.get(path)));
      }
    }
    long hits = 0;
    for (Future<Http.Answer> answer : answers) {
      // On a hit, Varnish also names the request that filled the cache.
      hits += answer.get().expect(200).header("X-Varnish").contains(" ") ? 1 : 0;
    }
    return hits;
  }

  private static Map<String, Long> serverReads(List<ServerProcess> servers) throws Exception {
    Map<String, Long> reads = new LinkedHashMap<>();
    for (String level : List.of("process", "redis", "store")) {
      for (ServerProcess server : servers) {
        String name = "pinfold_cache_pin_reads_total{level=\"" + level + "\"}";
        reads.merge(level, metric(server, name), Long::sum);
      }
    }
    return reads;
  }

  private static long metric(ServerProcess server, String name) throws Exception {
    return server
        .admin()
        .get("/metrics")
        .expect(200)
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
        .sum();
  }
}
