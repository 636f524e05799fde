package dev.pinfold.verify.nodes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Conversation;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Coordinators, leaders and disks are lost, and nodes fill up.
@Tag("shards")
class LostNodesTest {
  private static final long CAPACITY = 2L << 30;
  private static final byte[] OLD = "\"old\"".getBytes(UTF_8);
  private static final byte[] NEW = "\"new\"".getBytes(UTF_8);

  private static Nodes nodes;
  private static Collection things;

  @BeforeAll
  static void start(@TempDir Path directory) {
    nodes = new Nodes(directory, 4, 3, "lostAfter=10", "capacity=" + CAPACITY);
    things = nodes.cluster().database().collection("things");
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @BeforeEach
  void awaitCalm() {
    nodes.await("all is calm", nodes::isCalm);
  }

  private static int leader(Overview.ShardSeen shard) {
    return Integer.parseInt(shard.leader().substring(1));
  }

  /// The test is the coordinator, and ends when one shard is prepared, and the other has decided or
  /// not.
  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void aPreparedShardLearnsTheDecision(boolean decided, boolean killed) {
    things.put("any", OLD);
    ShardMap map = new ShardMap();
    List<Overview.ShardSeen> two = nodes.owners().subList(0, 2);
    int lost = leader(two.getLast());
    try (Connections connections = new Connections("test", null, () -> map.header().cluster())) {
      connections.discover(nodes.address(0)).forEach(map::apply);
      new Router(map, connections, Duration.ofMinutes(1)).amendWithRetry(null);
      List<String> ids =
          two.stream()
              .map(
                  seen ->
                      IntStream.iterate(0, i -> i + 1)
                          .mapToObj(i -> "d" + i)
                          .filter(id -> seen.shard().slots().has(map.slot(id)))
                          .findFirst()
                          .orElseThrow())
              .toList();
      ids.forEach(id -> things.put(id, OLD));
      String transaction = "t" + decided + killed;
      List<Conversation> parts = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        parts.add(connections.open(nodes.address(leader(two.get(i)))));
        parts
            .get(i)
            .ask(
                new Request.Begin(
                    map.routes(Set.of(map.slot(ids.get(i)))).getFirst(),
                    transaction,
                    1L << 40,
                    "test",
                    step(
                        new Request.Do(
                            new Operation.Put(
                                map.listing("things").number(), ids.get(i), NEW, false),
                            false))),
                Reply.Done.class);
      }
      parts.forEach(part -> part.ask(step(new Request.Admit()), Boolean.class));
      parts.getLast().ask(step(new Request.Prepare(two.getFirst().shard().id())), Boolean.class);
      if (decided) {
        parts
            .getFirst()
            .ask(step(new Request.Commit(List.of(two.getLast().shard().id()))), Boolean.class);
      }
      if (killed) {
        nodes.kill(lost);
      }
      for (String id : ids.reversed()) {
        assertArrayEquals(decided ? NEW : OLD, things.get(id));
        assertFalse(things.put(id, OLD));
      }
    }
    if (killed) {
      nodes.start(lost);
    }
  }

  private static Request.Step step(Request request) {
    return new Request.Step(false, request);
  }

  @Test
  void aNodeThatHasLostItsDiskGetsAllBack() throws IOException {
    IntStream.range(0, 50).forEach(i -> things.put("kept" + i, OLD));
    // The next leader of the directory has heard nothing yet, and must not say that all is well.
    Overview.ShardSeen directory = nodes.overview().shards().getFirst();
    int lost = leader(directory);
    int other =
        directory.shard().copies().stream()
            .mapToInt(copy -> Integer.parseInt(copy.node().substring(1)))
            .filter(node -> node != lost)
            .findFirst()
            .orElseThrow();
    nodes.kill(lost);
    Disk.deleteTree(nodes.directory(lost));
    nodes.start(lost);
    awaitCalm();
    nodes.kill(other);
    IntStream.range(0, 50).forEach(i -> assertArrayEquals(OLD, things.get("kept" + i)));
    nodes.start(other);
  }

  @Test
  void theCopiesOfALostNodeAreReplaced() {
    things.put("kept", OLD);
    nodes.kill(2);
    nodes.await("it is lost", () -> nodes.overview().nodes().get(2).node().lost());
    assertTrue(nodes.overview().alerts().containsKey("copies"));
    nodes.await(
        "it has no copy",
        () -> {
          nodes.cluster().apply();
          return nodes.overview().nodes().get(2).copies() == 0;
        });
    nodes.await("none is missing", () -> !nodes.overview().alerts().containsKey("copies"));
    assertArrayEquals(OLD, things.get("kept"));
    nodes.start(2);
    nodes.await(
        "it has deleted them",
        () -> nodes.directory(2).resolve("copies").toFile().list().length == 0);
  }

  @Test
  void writersAreStoppedBeforeANodeIsFull() throws IOException {
    things.put("a", OLD);
    ShardMap map = new ShardMap();
    try (Connections connections = new Connections("test", null, () -> "")) {
      connections.discover(nodes.address(0)).forEach(map::apply);
    }
    int full =
        leader(
            nodes.owners().stream()
                .filter(seen -> seen.shard().slots().has(map.slot("a")))
                .findFirst()
                .orElseThrow());
    Path ballast =
        nodes.directory(full).resolve("copies").toFile().listFiles()[0].toPath().resolve("ballast");
    try (RandomAccessFile sparse = new RandomAccessFile(ballast.toFile(), "rw")) {
      sparse.setLength(CAPACITY);
    }
    nodes.await("it refuses", () -> !takes());
    nodes.await("that is told", () -> nodes.overview().alerts().containsKey("room"));
    assertTrue(things.delete("a"));
    Files.delete(ballast);
    nodes.await("it takes writes again", LostNodesTest::takes);
  }

  private static boolean takes() {
    try {
      things.put("a", OLD);
      return true;
    } catch (ProblemException e) {
      assertEquals("disk_full", e.problem().code());
      return false;
    }
  }
}
