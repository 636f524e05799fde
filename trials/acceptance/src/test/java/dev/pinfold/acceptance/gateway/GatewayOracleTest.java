package dev.pinfold.acceptance.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Every response of the gateway is right or visibly incomplete, and complete while an intact
/// holder is running.
///
/// `pinfold.oracle.requests` sets the length of a run. It starts with `pinfold.oracle.seed`, and
/// continues with the next seed and a new server after every 10,000 requests.
class GatewayOracleTest {
  private static final long FIRST_SEED = Long.getLong("pinfold.oracle.seed", 1);
  private static final int REQUESTS_PER_SEED = 10_000;

  /// A run that lacks one of these outcomes has tested too little.
  private static final String OUTCOMES =
      """
      file, file range, index file, listing, raw, car, tar, missing, directory redirect, \
      subdomain redirect, not modified, precondition failed, unsatisfiable, denied, not pinned, \
      no credential, wrong credential, malformed, complete with a link, \
      complete despite a lost holder, direct HTTP_1_0, direct HTTP_1_1, direct HTTP_1_1_CLOSE""";

  /// The further outcomes of a run with at least 5,000 requests.
  private static final String RARE_OUTCOMES =
      """
      rule redirect, rewritten file, error file, target missing, target outside, denied inside, \
      aborted without an intact holder, stale""";

  @TempDir Path directory;

  @TestFactory
  Stream<DynamicTest> drawnRequests_withTls_matchTheModel() {
    return seeds(false, 900, "direct HTTP_2");
  }

  @TestFactory
  @Tag("daemons")
  Stream<DynamicTest> drawnRequests_directlyAndThroughNginx_matchTheModel() {
    return seeds(true, 6_000, "nginx HTTP_1_0, nginx HTTP_1_1, nginx HTTP_2, nginx cache hit");
  }

  private Stream<DynamicTest> seeds(boolean nginx, int defaultRequests, String outcomes) {
    int total = Integer.getInteger("pinfold.oracle.requests", defaultRequests);
    int seeds = Math.ceilDiv(total, REQUESTS_PER_SEED);
    return LongStream.range(FIRST_SEED, FIRST_SEED + seeds)
        .mapToObj(
            seed -> dynamicTest("seed " + seed, () -> run(nginx, seed, total / seeds, outcomes)));
  }

  private void run(boolean nginx, long seed, int requests, String outcomes) throws Exception {
    String name = (nginx ? "oracle-nginx-" : "oracle-") + seed;
    int rounds = Math.max(3, requests / 1_000);
    try (OracleFleet fleet =
        new OracleFleet(name, Files.createDirectory(directory.resolve(name)), 2, nginx)) {
      Oracle oracle = new Oracle(fleet, nginx ? ~seed : seed);
      try {
        oracle.run(rounds, Math.ceilDiv(requests, rounds));
      } finally {
        System.out.printf("Seed %d, %d requests%s%n", seed, requests, nginx ? ", with nginx" : "");
        oracle.counts.forEach((kind, count) -> System.out.printf("%8d %s%n", count, kind));
        oracle.faults.values().forEach(System.out::println);
      }
      assertTrue(oracle.faults.isEmpty(), () -> "seed " + seed + ": " + oracle.faults.keySet());
      List<String> absent =
          Stream.of(OUTCOMES, outcomes, requests < 5_000 ? outcomes : RARE_OUTCOMES)
              .flatMap(kinds -> Stream.of(kinds.split(", ", -1)))
              .filter(kind -> !oracle.counts.containsKey(kind))
              .toList();
      assertEquals(List.of(), absent, "outcomes that never occurred");
    }
  }
}
