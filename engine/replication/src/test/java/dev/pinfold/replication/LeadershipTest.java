package dev.pinfold.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is acknowledged, and what is read, while leaders change.
class LeadershipTest extends OnCluster {

  @Test
  void aLeaderThatIsCutOffNeitherWritesNorReads() {
    // It goes on believing that it leads, as one that stood still does.
    cluster.election = Duration.ofMillis(1_500);
    cluster.start("m1");
    cluster.election = Duration.ofMillis(900);
    cluster.startAll();
    put(0, 3);
    cluster.write(database -> assertEquals(3, database.collection("c").count()));
    String leader = cluster.leader();
    Leadership old = cluster.leadership();

    cluster.cut(leader);
    CompletableFuture<?> reading =
        CompletableFuture.runAsync(
            () ->
                assertRefused(
                    "not_leader", () -> old.use(database -> database.collection("c").get("d0"))));
    assertRefused(
        "not_leader",
        () -> old.use(database -> database.collection("c").put("lost", json("{'new':1}"))));
    reading.join();
    assertNull(old.database().collection("c").get("lost"), "it applies nothing beside the log");

    put(3, 5);
    cluster.heal();
    assertRefused("not_leader", () -> old.database().collection("c").delete("d0"));
    assertAllHave(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  @Tag("members")
  void groupsThatAreUnderWayTogetherSeeEachOther(int underWay) {
    cluster.underWay = underWay;
    cluster.startAll().delay(Duration.ofMillis(2));
    cluster.write(database -> database.collection("c").put("shared", json("{}")));
    try (ExecutorService writers = Executors.newCachedThreadPool()) {
      for (int w = 0; w < 12; w++) {
        Path own = Path.of("w" + w);
        writers.execute(
            () ->
                IntStream.range(0, 40)
                    .forEach(i -> cluster.write(database -> advance(database, own, i + 1))));
      }
    }
    cluster.read(
        "m2",
        database -> {
          assertEquals(12 * 40, database.counter("steps"));
          IntStream.range(0, 12)
              .forEach(
                  w ->
                      assertArrayEquals(
                          json("40"), database.collection("c").get("shared", Path.of("w" + w))));
        });
    assertAllHave(1);
  }

  /// Counts by what it finds: an edit that was lost is counted twice.
  private static void advance(Database database, Path own, int to) {
    database.transact(
        transaction -> {
          byte[] before = transaction.get("c", "shared", own);
          transaction.add(
              "steps", to - (before == null ? 0 : Integer.parseInt(new String(before, UTF_8))));
          transaction.set("c", "shared", own, json("" + to));
          return true;
        });
  }

  @Test
  @Tag("members")
  void anEntryOfManyMegabytesGoesInParts() {
    cluster.startAll();
    byte[] large = noise(1, 12 << 20);
    cluster.write(database -> database.collection("c").put("large", large));
    cluster.stopAll();
    cluster
        .startAll()
        .read("m3", database -> assertArrayEquals(large, database.collection("c").get("large")));
    assertAllHave(1);
  }

  @Test
  @Tag("members")
  void documentsEndOnAllByTheLogOfTheNextLeader() {
    cluster
        .startAll()
        .write(
            database -> {
              database
                  .collection("c")
                  .createIndex("end", IndexRule.endingAfter(Duration.ZERO), Path.of("end"));
              database
                  .collection("c")
                  .put("d", json("{'end':'" + Instant.now().plusSeconds(2) + "'}"));
            });
    cluster.depose(false);
    cluster.await(
        "it has ended", () -> cluster.leadership().database().collection("c").get("d") == null);
    assertAllHave(0);
  }

  @Test
  @Tag("members")
  void aMemberThatWasCutOffForLongComesBack() {
    cluster.startAll();
    String away = cluster.followers().getFirst();
    cluster.cut(away);
    cluster.await("it is not ready", () -> cluster.member(away).status().unready() != null);
    put(0, 5);
    cluster.heal();
    assertAllHave(5);
    assertTrue(cluster.member(away).status().checkpointBytes() < 50_000, "entries were enough");
  }
}
