package dev.pinfold.acceptance.feeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.Machines;
import dev.pinfold.acceptance.fixtures.ObjectStore;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Feeds of real servers on each kind of store, whose carrier is killed.
@Tag("feeds")
class FeedsTest {
  @TempDir Path directory;
  private final Map<String, String> names = new TreeMap<>();

  private static String[] options(List<String> keys, String... more) {
    return Stream.concat(Stream.of(more), keys.stream().map(key -> "--set=" + key))
        .toArray(String[]::new);
  }

  private List<String> lake(Object url, String... more) {
    return Stream.concat(Stream.of("to=parquet", "heartbeat=1s", "url=" + url), Stream.of(more))
        .map(key -> "feeds.lake." + key)
        .toList();
  }

  /// Makes, renames and removes pins.
  private void change(ServerProcess server, int round) throws Exception {
    for (int i = 0; i < 60; i++) {
      String cid = Cids.of("fed " + (20 * round + i));
      if (i % 3 == 0 && names.remove(cid) != null) {
        server.cluster().delete("/pins/" + cid).expect(200);
      } else {
        names.put(cid, "round" + round);
        server.cluster().post("/pins/" + cid + "?name=round" + round).expect(200);
      }
    }
  }

  /// Waits until the files have all pins without a check, and then has one find nothing.
  private void assertCarried(ServerProcess server, List<String> keys) throws Exception {
    List<String> wanted =
        names.entrySet().stream().map(pin -> pin.getKey() + "," + pin.getValue()).toList();
    Await.until(
        "the files have all",
        () ->
            PinfoldCommand.run(
                    options(
                        keys,
                        "report",
                        "--to",
                        "-",
                        "--sql",
                        "SELECT cid, name FROM requests ORDER BY 1"))
                .output()
                .lines()
                .skip(1)
                .toList(),
        wanted::equals);
    PinfoldCommand.run("feed", "check", "lake", "--admin", server.admin().base().toString())
        .expect(0);
  }

  @Test
  void anEmbeddedStoreIsCarriedToAnObjectStoreThatGoesAway() throws Exception {
    try (ObjectStore store = new ObjectStore(directory.resolve("minio"))) {
      List<String> keys =
          lake(
              "s3://pins/lake",
              "s3-endpoint=" + store.endpoint(),
              "secret-file=" + store.credentials(),
              "alert-after=2s");
      try (ServerProcess server =
          ServerProcess.start("feeds-embedded", directory.resolve("data"), options(keys))) {
        change(server, 0);
        store.kill();
        change(server, 1);
        Await.until(
            "an alert",
            () ->
                server
                    .admin()
                    .get("/metrics")
                    .body()
                    .contains("pinfold_feed_alert{alert=\"stalled\",feed=\"lake\"} 1"));
        assertTrue(server.admin().get("/v1/alerts").body().contains("no progress for"));
        server.kill();
        server.restart();
        store.start();
        change(server, 2);
        assertCarried(server, keys);
      }
    }
  }

  @Test
  void anotherServerOfAKeyspaceTakesOver() throws Exception {
    List<String> keys = lake(directory.resolve("lake"));
    String[] options = OnCql.options(0, "feeds", options(keys, "--store", "cql"));
    try (ServerProcess one = ServerProcess.start("feeds-one", directory.resolve("one"), options);
        ServerProcess two = ServerProcess.start("feeds-two", directory.resolve("two"), options)) {
      change(two, 0);
      assertCarried(two, keys);
      change(one, 1);
      one.kill();
      change(two, 2);
      assertCarried(two, keys);
    }
  }

  @Test
  void aNewLeaderTakesOver() throws Exception {
    List<String> keys = lake(directory.resolve("lake"));
    try (Machines machines = new Machines(directory)) {
      machines.start("feeds-member", keys.toArray(String[]::new));
      int leader = machines.awaitWhole();
      ServerProcess follower = machines.server((leader + 1) % 3);
      change(follower, 0);
      machines.server(leader).kill();
      change(follower, 1);
      assertCarried(follower, keys);
    }
  }

  @Test
  void aSearchIsAnsweredByOpenSearchWhileThatIsThere() throws Exception {
    try (SystemProcess search = Systems.openSearch(false);
        ServerProcess server =
            ServerProcess.start(
                "feeds-search",
                directory.resolve("data"),
                options(
                    List.of(
                        "feeds.found.to=opensearch",
                        "feeds.found.url=" + search.url("http", ""),
                        "feeds.found.heartbeat=1s",
                        "search.feed=found")))) {
      String cid = Cids.of("sought");
      server.cluster().post("/pins/" + cid + "?name=Holiday-2024").expect(200);
      server.cluster().post("/pins/" + Cids.of("not sought") + "?name=Holiday-2023").expect(200);
      String path = "/v1/search?q=holi+024";
      Await.until(
          "it is found",
          () -> server.admin().get(path).json().findValuesAsText("cid"),
          List.of(cid)::equals);
      search.kill();
      assertTrue(server.admin().get(path).expect(503).body().contains("search_unavailable"));
      server.cluster().get("/pins/" + cid).expect(200);
    }
  }

  @Test
  void parts_twoServersOfAKeyspace_divideTheRowsAndSurviveAKill() throws Exception {
    try (SystemProcess search = Systems.openSearch(false)) {
      List<String> keys =
          List.of(
              "feeds.found.to=opensearch",
              "feeds.found.url=" + search.url("http", ""),
              "feeds.found.heartbeat=1s",
              "feeds.found.parts=4",
              "search.index=never",
              "search.feed=found");
      String[] options = OnCql.options(0, "feed_parts", options(keys, "--store", "cql"));
      try (ServerProcess one = ServerProcess.start("parts-one", directory.resolve("one"), options);
          ServerProcess two = ServerProcess.start("parts-two", directory.resolve("two"), options)) {
        Await.until(
            "the second server has ranges",
            () -> two.log().matches("(?s).*of the ranges \\[\\d.*"));
        change(two, 0);
        assertFound(one);
        change(one, 1);
        one.kill();
        change(two, 2);
        assertFound(two);
        Http engine = Http.at(search.url("http", ""));
        Await.until(
            "each pin is in one part",
            () -> engine.get("/pinfold_*of4/_count").json().path("count").asInt(),
            count -> count == names.size());
        for (int part = 1; part <= 4; part++) {
          assertTrue(
              engine.get("/pinfold_" + part + "of4/_count").json().path("count").asInt() > 0);
          PinfoldCommand.run(
                  "feed",
                  "check",
                  "found-" + part + "of4",
                  "--admin",
                  two.admin().base().toString())
              .expect(0);
        }
      }
    }
  }

  private void assertFound(ServerProcess server) throws Exception {
    Await.until(
        "the search finds all pins",
        () -> {
          Http.Answer response = server.admin().get("/v1/search?q=round&limit=500");
          return response.status() == 200
              ? Set.copyOf(response.json().findValuesAsText("cid"))
              : Set.of();
        },
        names.keySet()::equals);
  }

  @ParameterizedTest
  @ValueSource(strings = {"embedded", "cql"})
  void theIndexBeginsWhenItIsOfUse(String store) throws Exception {
    Path file =
        Files.write(
            directory.resolve("state.json"),
            IntStream.range(0, 10_000)
                .mapToObj(i ->
                    "{\"cid\": \"" + Cids.of("n" + i) + "\", \"name\": \"Part-" + i + ".car\"}")
                .toList());
    try (ServerProcess server =
        ServerProcess.start(
            "feeds-index",
            directory.resolve("data"),
            OnCql.options(0, "indexed", "--store", store))) {
      String alice = server.newOwner("alice");
      String bob = server.newOwner("bob");
      PinfoldCommand.run(
              "import",
              "--owner",
              "alice",
              "--admin",
              server.admin().base().toString(),
              file.toString())
          .expect(0);
      server.admin().get("/v1/feeds/index").expect(404);
      String list = "/pins?status=queued&match=ipartial&name=part-77";
      JsonNode ofStore = server.pinning(alice).get(list).json();
      assertEquals(111, ofStore.path("count").asInt());
      Await.until(
          "it is whole", () -> server.admin().get("/v1/feeds/index").body().contains("following"));
      long start = System.nanoTime();
      assertEquals(ofStore, server.pinning(alice).get(list).json());
      System.out.println(
          store + ": the list took " + (System.nanoTime() - start) / 1_000_000 + " ms");
      server
          .pinning(bob)
          .post("/pins", "{\"cid\": \"" + Cids.of("n7777") + "\", \"name\": \"7777 cars\"}")
          .expect(202);
      assertEquals(
          List.of("bob", "alice"),
          server.admin().get("/v1/search?q=car+7777").json().findValuesAsText("owner"));
    }
  }
}
