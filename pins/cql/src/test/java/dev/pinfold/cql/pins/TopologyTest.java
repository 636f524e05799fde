package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.pinfold.cassandra.CommitLogSync;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.cassandra.RingOptions.Place;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Cql;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Changes a ScyllaDB cluster in three racks while two servers with default timeouts are writing.
@Tag("scylladb")
@Tag("scylladb-only")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class TopologyTest {
  private final LedgerLoad load = new LedgerLoad();
  private final List<CqlPinStore> stores = new ArrayList<>();
  private Ring ring;
  private Cql cql;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    List<Place> racks = Stream.of("a", "b", "c").map(rack -> new Place("dc1", rack)).toList();
    ring =
        Ring.start(
            3,
            directory,
            RingOptions.defaults().withCommitLogSync(CommitLogSync.PERIODIC).withPlaces(racks));
    CqlConfig config = CqlConfig.of(Configs.contacts(ring), "topology");
    Schema.apply(config, new Replication(Map.of("dc1", 3)));
    cql = CqlSessions.open(config, Observer.NONE);
    for (String name : List.of("one", "other")) {
      PinRules rules = new PinRules(RetryPolicy.DEFAULT);
      stores.add(
          CqlPinStore.open(
              CqlSessions.open(config, Observer.NONE), rules, Clock.systemUTC(), name));
    }
    load.start(stores, Duration.ofMillis(100));
    load.awaitChanges(50);
  }

  @AfterEach
  void close() throws Exception {
    try (Ring _ = ring;
        Cql _ = cql) {
      load.stop();
      stores.forEach(CqlPinStore::close);
    }
  }

  private void assertNothingIsLost() throws Exception {
    load.awaitChanges(50);
    load.stop();
    System.out.printf(
        "failed calls: %d, longest stall of the feed: %s%n", load.failures(), load.longestStall());
    assertEquals(List.of(), load.lost(stores.getFirst()));
    load.assertConsistent(stores.getFirst());
  }

  @Test
  void kill_eachNodeInTurn_stopsNeitherWritesNorTheFeed() throws Exception {
    for (RingNode node : ring.nodes()) {
      node.kill();
      load.awaitChanges(100);
      ring.heal();
      load.awaitChanges(100);
    }
    assertNothingIsLost();
    assertEquals(0, load.feedFailures());
  }

  @Test
  void addSplitAndDecommission_underLoad_losesNothing() throws Exception {
    ring.add(new Place("dc1", "a"));
    load.awaitChanges(50);
    int tablets = tabletsOfPins();
    if (tablets > 0) {
      // The session's timeout is too short for a schema change on a busy ring.
      String split = "ALTER TABLE pins WITH tablets = {'min_tablet_count': " + 2 * tablets + "}";
      cql.session().execute(SimpleStatement.newInstance(split).setTimeout(Duration.ofMinutes(2)));
      load.await("the split", () -> tabletsOfPins() >= 2 * tablets);
    }
    ring.node(0).nodetool("decommission");
    ring.node(0).kill();
    assertNothingIsLost();
  }

  private int tabletsOfPins() {
    Row table =
        cql.session()
            .execute(
                "SELECT id FROM system_schema.tables WHERE keyspace_name = 'topology' AND table_name = 'pins'")
            .one();
    Row row =
        cql.session()
            .execute(
                "SELECT tablet_count FROM system.tablets WHERE table_id = ? LIMIT 1",
                table.getUuid(0))
            .one();
    return row == null ? 0 : row.getInt(0);
  }
}
