package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.testkit.Samples;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// With one replica on three nodes, the nodes' own metrics show misrouted statements.
@Tag("scylladb")
@Tag("scylladb-only")
class RoutingTest {
  private static final int PINS = 300;
  private static final String OTHER_NODE = "coordinator_outside_replica_set";
  private static final String OTHER_SHARD = "replica_cross_shard_ops";

  private final Ring ring = Ring.shared(3);

  @Test
  void readsAndConditionalBatches_afterWarmUp_reachTheirNodeAndShard() throws IOException {
    CqlConfig config = Configs.of(ring, "routing");
    Schema.apply(config, new Replication(Map.of(ring.dataCentre(), 1)));
    try (Cql cql = CqlSessions.open(config, Observer.NONE)) {
      PinRows rows = new PinRows(cql, Slots.open(cql));
      // The driver learns each tablet from a misrouted read.
      readAndWrite(cql, rows, 0);
      // Reads through one node show that the metrics count.
      Node first = cql.session().getMetadata().getNodes().values().iterator().next();
      for (int number = 0; number < PINS; number++) {
        cql.one(read(rows, Samples.v1(number)).setNode(first));
      }
      long nodes = sum(OTHER_NODE);
      assertTrue(nodes > PINS / 3, "misrouted: " + nodes);
      long shards = sum(OTHER_SHARD);

      readAndWrite(cql, rows, PINS);

      // Random routing would miss the node 400 times, and the shard 300 times. The nodes' own
      // statements are counted too.
      long otherNode = sum(OTHER_NODE) - nodes;
      long otherShard = sum(OTHER_SHARD) - shards;
      assertTrue(otherNode <= PINS / 10, "on another node: " + otherNode);
      assertTrue(otherShard <= PINS / 10, "on another shard: " + otherShard);
    }
  }

  private static BoundStatement read(PinRows rows, Cid cid) {
    return rows.read(cid, List.of(PinRows.RowKey.OF_PIN));
  }

  private static void readAndWrite(Cql cql, PinRows rows, int first) {
    for (int number = first; number < first + PINS; number++) {
      Cid cid = Samples.v1(number);
      cql.all(List.of(read(rows, cid)));
      BatchStatement batch =
          BatchStatement.newInstance(
              DefaultBatchType.UNLOGGED,
              rows.updatePin(cid, Map.of("version", 1L), 0, 0),
              rows.marker(cid, 1, Map.of("version", 0L)));
      assertTrue(cql.decide(batch).orThrow());
    }
  }

  private long sum(String metric) throws IOException {
    long sum = 0;
    for (RingNode node : ring.nodes()) {
      sum +=
          node.metrics()
              .lines()
              .filter(line -> line.contains(metric) && line.contains("\"sl:default\""))
              .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
              .mapToLong(Math::round)
              .sum();
    }
    return sum;
  }
}
