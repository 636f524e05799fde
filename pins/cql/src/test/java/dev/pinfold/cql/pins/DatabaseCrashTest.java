package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.cassandra.CommitLogSync;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kills all database nodes under load, with the periodic commit log that both databases have by
/// default. Nobody repairs the keyspace afterwards.
class DatabaseCrashTest {
  private static final int CRASHES = 3;

  @TempDir Path directory;
  private final LedgerLoad load = new LedgerLoad();
  private final List<CqlPinStore> stores = new ArrayList<>();
  private Ring ring;
  private CqlConfig config;

  private void start(int nodes) throws Exception {
    RingOptions options = RingOptions.defaults().withCommitLogSync(CommitLogSync.BUFFERED);
    ring = Ring.start(nodes, directory, options);
    config = Configs.with(Configs.of(ring, "crash"), Cluster.IMPATIENT);
    Schema.apply(config, new Replication(Map.of(ring.dataCentre(), nodes)));
    openStores();
  }

  private void openStores() {
    for (String name : List.of("one", "other")) {
      PinRules rules = new PinRules(RetryPolicy.DEFAULT);
      stores.add(
          CqlPinStore.open(
              CqlSessions.open(config, Observer.NONE), rules, Clock.systemUTC(), name));
    }
    load.start(stores, Duration.ZERO);
  }

  private void closeStores() throws Exception {
    load.stop();
    stores.parallelStream().forEach(CqlPinStore::close);
    stores.clear();
  }

  private void crash() throws Exception {
    load.awaitChanges(100);
    ring.nodes().parallelStream().forEach(RingNode::kill);
  }

  private void settle() throws Exception {
    load.awaitChanges(20);
    load.awaitChangeOfEach(stores);
    List<Problem> failures =
        stores.stream().map(CqlPinStore::failure).filter(Objects::nonNull).toList();
    if (!failures.isEmpty()) {
      // The outages have outlasted a writer's lease, after which a server reopens its store.
      failures.forEach(failure -> assertEquals(ErrorCodes.STORE_WRITER_LOST, failure.code()));
      closeStores();
      openStores();
      load.awaitChangeOfEach(stores);
    }
    load.stop();
    long now = System.currentTimeMillis() * 1_000;
    load.await("the recovery", () -> stores.getFirst().changeHistory().settled() > now);
    load.assertConsistent(stores.getFirst());
  }

  @AfterEach
  void close() throws Exception {
    try (Ring _ = ring) {
      closeStores();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("scylladb")
  @Tag("scylladb-only")
  void crash_serversSurvive_losesNothing(int nodes) throws Exception {
    start(nodes);
    for (int i = 0; i < CRASHES; i++) {
      crash();
      ring.heal();
    }
    settle();
    assertEquals(List.of(), load.lost(stores.getFirst()));
  }

  @Test
  @Tag("scylladb")
  @Tag("scylladb-only")
  void crash_serversStopToo_losesNothing() throws Exception {
    start(1);
    for (int i = 0; i < CRASHES; i++) {
      crash();
      closeStores();
      ring.heal();
      openStores();
    }
    settle();
    assertEquals(List.of(), load.lost(stores.getFirst()));
  }

  @Test
  @Tag("cassandra")
  @Tag("nodes")
  void crash_cassandraLosesPins_reopenedStoreIsConsistent() throws Exception {
    start(1);
    load.awaitChanges(100);
    // The next synced write is several seconds old.
    Thread.sleep(12_000);
    crash();
    ring.heal();
    for (CqlPinStore store : stores) {
      load.await("the store to stop", () -> store.failure() != null);
      assertEquals("store_restarted", Objects.requireNonNull(store.failure()).code());
    }
    closeStores();
    openStores();
    settle();
    assertNotEquals(List.of(), load.lost(stores.getFirst()), "the crash has lost nothing");
    assertTrue(stores.getFirst().pinCount() > 0);
  }
}
