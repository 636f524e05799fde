package dev.pinfold.acceptance.kills;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Scale;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One client does its worst while ten others go on. What that costs them is compared with the same
/// client at a server of its own: on one machine it takes processors from them there, too.
@Tag("kills")
@Tag("soak")
class GreedyClientTest {

  private static final int OTHERS = 10;

  /// How many pins each of the others makes, looks at and lists in a round.
  private static final int PINS = Integer.getInteger("greedy.pins", Scale.of(10, 100));

  private static final int LARGE_PINS = 1_000;

  @TempDir Path directory;

  @Test
  void tenOthersAreAnsweredRightly() throws Exception {
    try (ServerProcess elsewhere = server("elsewhere");
        ServerProcess server = server("shared")) {
      String greedyElsewhere = elsewhere.newOwner("greedy");
      fill(elsewhere.pinning(greedyElsewhere));
      String greedy = server.newOwner("greedy");
      fill(server.pinning(greedy));
      List<Http> others = new ArrayList<>();
      for (int i = 0; i < OTHERS; i++) {
        others.add(server.pinning(server.newOwner("other-" + i)));
      }
      // The first requests of a process are slow.
      round(others, "first");
      long[] alone = round(others, "alone");
      long[] beside = beside(elsewhere, greedyElsewhere, others, "beside");
      long[] with = beside(server, greedy, others, "with");
      System.out.printf(
          "others: %s alone, %s while it is at another server, %s while it is at theirs%n",
          figures(alone), figures(beside), figures(with));
      round(others, "after");
      String log = server.log();
      assertFalse(log.contains("OutOfMemoryError"), log);
    }
  }

  private ServerProcess server(String name) throws Exception {
    return ServerProcess.start(
        "greedy-client-" + name, directory.resolve(name), "--instant-peers", "1");
  }

  /// A round of the others while the greedy one is at some server.
  private static long[] beside(ServerProcess server, String token, List<Http> others, String name)
      throws Exception {
    String lines =
        IntStream.range(0, LARGE_PINS)
            .mapToObj(i -> "{\"cid\":\"" + cid("large", i) + "\"}\n")
            .collect(Collectors.joining());
    try (Greed greed = new Greed(server.pinning().base(), token, lines)) {
      // Until it has what it can get.
      Thread.sleep(2_000);
      long[] nanos = round(others, name);
      assertEquals(200, server.admin().get("/health/live").status());
      assertEquals(200, server.admin().get("/health/ready").status());
      System.out.println("the greedy one: " + greed.answers());
      return nanos;
    }
  }

  private static String cid(String round, int number) {
    return Cids.of("greedy client " + round + " " + number);
  }

  /// Makes pins with as much metadata as there may be.
  private static void fill(Http api) throws Exception {
    String metadata =
        IntStream.range(0, 60)
            .mapToObj(i -> "\"k" + i + "\":\"" + "v".repeat(1_000) + "\"")
            .collect(Collectors.joining(","));
    for (int from = 0; from < LARGE_PINS; from += 100) {
      String lines =
          IntStream.range(from, from + 100)
              .mapToObj(i -> "{\"cid\":\"" + cid("large", i) + "\",\"meta\":{" + metadata + "}}\n")
              .collect(Collectors.joining());
      List<JsonNode> answers = api.post("/bulk/pins", lines).expect(200).lines();
      assertEquals(100, answers.stream().filter(answer -> answer.has("pin")).count());
    }
  }

  /// What the requests of the others took, sorted.
  private static long[] round(List<Http> others, String name) throws Exception {
    List<long[]> all = new ArrayList<>();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<long[]>> rounds =
          others.stream().map(api -> clients.submit(() -> round(api, name))).toList();
      for (Future<long[]> round : rounds) {
        all.add(round.get());
      }
    }
    return all.stream().flatMapToLong(Arrays::stream).sorted().toArray();
  }

  private static long[] round(Http api, String name) throws Exception {
    long[] nanos = new long[3 * PINS];
    for (int i = 0; i < PINS; i++) {
      long start = System.nanoTime();
      String pin = "{\"cid\":\"" + cid(name, i) + "\",\"name\":\"" + name + i + "\"}";
      String id = api.post("/pins", pin).expect(202).json().path("requestid").asText();
      long made = System.nanoTime();
      assertEquals(cid(name, i), api.get("/pins/" + id).expect(200).json().at("/pin/cid").asText());
      long told = System.nanoTime();
      JsonNode list =
          api.get("/pins?status=queued,pinning,pinned&name=" + name + i).expect(200).json();
      assertEquals(1, list.path("count").asInt(), list::toString);
      assertEquals(id, list.at("/results/0/requestid").asText());
      nanos[3 * i] = made - start;
      nanos[3 * i + 1] = told - made;
      nanos[3 * i + 2] = System.nanoTime() - told;
      Thread.sleep(10);
    }
    return nanos;
  }

  private static String figures(long[] sorted) {
    return "%.1f ms (99 of 100: %.1f)"
        .formatted(sorted[sorted.length / 2] / 1e6, sorted[(int) (sorted.length * 0.99)] / 1e6);
  }
}
