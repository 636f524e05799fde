package dev.pinfold.verify.histories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.replication.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions on three members are serial while leaders are stopped and cut off, and views of all
/// members show one moment.
@Tag("members")
class ReplicatedHistoriesTest {

  private static final int THREADS = 8;
  private static final int EACH = 150;

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void showNoAnomaly(int seed, @TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory)) {
      cluster.startAll().delay(Duration.ofMillis(seed - 1));
      AtomicInteger asked = new AtomicInteger();
      AtomicInteger views = new AtomicInteger();
      HistoryRun run = new HistoryRun("", THREADS, EACH, seed == 1, false, seed);
      FutureTask<List<String>> anomalies =
          new FutureTask<>(
              () ->
                  run.onReplicas(
                      body ->
                          cluster
                              .leadership()
                              .use(
                                  database -> {
                                    body.accept(database);
                                    return asked.incrementAndGet();
                                  }),
                      body -> cluster.read("m" + (1 + views.incrementAndGet() % 3), body)));
      Thread.ofPlatform().start(anomalies);
      for (int round = 0; !anomalies.isDone(); round++) {
        int until = asked.get() + 50;
        cluster.await("some are done", () -> asked.get() > until || anomalies.isDone());
        cluster.depose(round % 2 == 1);
      }
      assertEquals(List.of(), anomalies.get());
      assertTrue(
          run.unknown() > 0 && asked.get() > THREADS * EACH / 2,
          run.unknown() + " unknown, " + asked + " done");
      cluster.assertSame();
    }
  }
}
