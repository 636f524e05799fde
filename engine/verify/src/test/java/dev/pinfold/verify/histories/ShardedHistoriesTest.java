package dev.pinfold.verify.histories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.systems.Scale;
import dev.pinfold.verify.nodes.Nodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transactions over shards are serial, and views show one moment, while shards split, merge and
/// move, and nodes are killed, paused and cut off.
@Tag("shards")
@Tag("soak")
class ShardedHistoriesTest {
  private static final Duration AWAY = Duration.ofSeconds(6);

  /// Held by each trouble, and while a history is laid out.
  private final ReentrantLock turn = new ReentrantLock(true);

  @Test
  void showNoAnomaly(@TempDir Path directory) throws Exception {
    try (Nodes nodes = new Nodes(directory, 4, Scale.of(3, 6), "balances=true")) {
      FutureTask<Boolean> troubles = new FutureTask<>(() -> trouble(nodes), true);
      Thread.ofPlatform().daemon().start(troubles);
      Database database = nodes.cluster().database();
      Map<Observed.Fate, Integer> fates = new TreeMap<>();
      for (int seed = 1; !troubles.isDone(); seed++) {
        HistoryRun run = new HistoryRun("", 5, 30, seed % 2 == 0, false, seed);
        AtomicBoolean filled = new AtomicBoolean();
        List<String> anomalies =
            run.onReplicas(
                body -> {
                  if (filled.getAndSet(true)) {
                    body.accept(database);
                  } else {
                    inTurn(
                        () -> {
                          database.collections().forEach(name -> database.collection(name).drop());
                          body.accept(database);
                        });
                  }
                },
                body -> nodes.await("a view is read", () -> read(database, body)));
        assertEquals(List.of(), anomalies, "seed " + seed);
        run.history().forEach(seen -> fates.merge(seen.fate(), 1, Integer::sum));
      }
      troubles.get();
      System.out.println("histories on shards: " + fates);
      assertTrue(
          fates.get(Observed.Fate.COMMITTED) > fates.get(Observed.Fate.ABORTED)
              && fates.get(Observed.Fate.VIEW) > 10,
          fates::toString);
      assertEquals(List.of(), database.check(true, _ -> {}).findings());
    }
  }

  private static boolean read(Database database, Consumer<Database> body) {
    try {
      body.accept(database);
      return true;
    } catch (ProblemException e) {
      if (!Set.of("view_lost", "shard_unavailable").contains(e.problem().code())) {
        throw e;
      }
      return false;
    }
  }

  private void inTurn(Runnable work) {
    turn.lock();
    try {
      work.run();
    } finally {
      turn.unlock();
    }
  }

  private void trouble(Nodes nodes) {
    Cluster cluster = nodes.cluster();
    for (int round = 0; round < Scale.of(1, 3); round++) {
      int first = round;
      // Each node goes while slots or copies are on their way.
      away(
          nodes,
          () -> cluster.split(idle(nodes, 1).getFirst().id(), null),
          () -> nodes.kill(first),
          () -> nodes.start(first));
      away(
          nodes,
          () -> {
            List<Shard> two = idle(nodes, 2);
            cluster.merge(two.getLast().id(), two.getFirst().id());
          },
          () -> nodes.pause(first + 1, true),
          () -> nodes.pause(first + 1, false));
      if (nodes.canCut()) {
        away(
            nodes,
            () -> cluster.drain("n" + first, true),
            () -> nodes.cut((first + 2) % 4, true),
            () -> {
              nodes.cut((first + 2) % 4, false);
              cluster.drain("n" + first, false);
            });
      }
    }
  }

  /// Neighbours that have no part in a transfer.
  private static List<Shard> idle(Nodes nodes, int count) {
    AtomicReference<List<Shard>> found = new AtomicReference<>();
    nodes.await(
        "shards are idle",
        () -> {
          nodes.owners().stream()
              .gather(Gatherers.windowSliding(count))
              .filter(some -> some.stream().allMatch(seen -> seen.transfer() == null))
              .max(
                  Comparator.comparingLong(
                      some ->
                          some.getLast().load() == null ? 0 : some.getLast().load().documents()))
              .ifPresent(some -> found.set(some.stream().map(Overview.ShardSeen::shard).toList()));
          return found.get() != null;
        });
    return found.get();
  }

  private void away(Nodes nodes, Runnable change, Runnable go, Runnable comeBack) {
    inTurn(
        () -> {
          change.run();
          LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(2_000_000_000));
          go.run();
          LockSupport.parkNanos(AWAY.toNanos());
          comeBack.run();
        });
    nodes.await("all are back", () -> nodes.overview().alerts().isEmpty());
  }
}
