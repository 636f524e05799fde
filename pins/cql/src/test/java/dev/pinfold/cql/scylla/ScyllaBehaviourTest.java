package dev.pinfold.cql.scylla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.schema.Checked;
import dev.pinfold.cql.schema.ClusterChecks;
import dev.pinfold.cql.schema.CommitLog;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.testkit.Samples;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The differences between ScyllaDB and Cassandra that the proxy imitates. The same assertions run
/// on the proxy and on the real server.
@Tag("cassandra")
@Tag("scylladb")
class ScyllaBehaviourTest {

  private static final String PEER = "as-scylla";
  private static final String QUEUE =
      " FROM pins_by_peer WHERE peer = ? AND lane = 0 AND slice = 0";
  private static final int ROWS = 20;
  private static final int READS = 40;

  private final Cql cql = AsScylla.cql();

  @AfterAll
  static void empty() {
    Emptying.empty(SharedKeyspace.cql(), "pins_by_peer", "pins");
  }

  private static ByteBuffer key(int number) {
    return ByteBuffer.wrap(new byte[] {(byte) number});
  }

  private BoundStatement queue() {
    PreparedStatement insert =
        cql.prepare(
            "INSERT INTO pins_by_peer (peer, lane, slice, position, cid) VALUES (?, 0, 0, ?, 0x)");
    cql.write(LongStream.range(0, ROWS).mapToObj(i -> insert.bind(PEER, i)).toList());
    return cql.prepare("SELECT position" + QUEUE).bind(PEER);
  }

  private static List<Long> positions(Iterable<Row> rows) {
    List<Long> positions = new ArrayList<>();
    rows.forEach(row -> positions.add(row.getLong(0)));
    return positions;
  }

  @Test
  void everyKindOfReadFollowsShortAndEmptyPages() {
    BoundStatement read = queue();
    List<Long> all = LongStream.range(0, ROWS).boxed().toList();
    long before = AsScylla.PROXY == null ? -1 : AsScylla.PROXY.emptyPages();
    for (List<Row> rows : cql.all(Collections.nCopies(READS, read))) {
      assertEquals(all, positions(rows));
    }
    for (int i = 0; i < READS; i++) {
      assertEquals(all, positions(cql.rows(read)));
      assertNotNull(cql.one(read));
      assertNotNull(cql.serial(read));
      assertEquals(all, positions(CqlSessions.execute(cql.session(), read)));
      assertNotNull(CqlSessions.execute(cql.session(), read).one());
    }
    assertTrue(AsScylla.PROXY == null || AsScylla.PROXY.emptyPages() > before);
  }

  @Test
  @Tag("scylladb-only")
  void page_afterManyTombstonesOrBytes_endsEarlyUnlessUnpaged() {
    String partition = " WHERE kind = 'pages' AND bucket = 0";
    PreparedStatement delete = cql.prepare("DELETE FROM registry" + partition + " AND id = ?");
    PreparedStatement insert =
        cql.prepare("UPDATE registry SET json = ?" + partition + " AND id = ?");
    cql.write(
        Mutations.joined(IntStream.range(0, 11_000).mapToObj(i -> delete.bind("a" + i)).toList()));
    ByteBuffer large = ByteBuffer.allocate(100_000);
    cql.write(IntStream.range(0, ROWS).mapToObj(i -> insert.bind(large, "b" + i)).toList());
    BoundStatement read = cql.prepare("SELECT json FROM registry" + partition).bind();

    AsyncResultSet first = cql.session().executeAsync(read).toCompletableFuture().join();
    AsyncResultSet second = first.fetchNextPage().toCompletableFuture().join();
    assertEquals(0, first.remaining());
    assertTrue(second.remaining() > 0 && second.remaining() < ROWS);
    assertEquals(ROWS, cql.all(List.of(read)).getFirst().size());
    assertEquals(ROWS, cql.all(List.of(read.setPageSize(Cql.UNPAGED))).getFirst().size());
    Emptying.truncate(cql, "registry");
  }

  /// Two pages could show the pin before a change and its requests after it.
  @Test
  void theRowsOfAPinAreReadWithoutPaging() {
    Emptying.empty(cql, "pins");
    PinRows rows = new PinRows(cql, Slots.open(cql));
    Cid cid = Samples.v1(1);
    List<PinRows.RowKey> keys = LongStream.range(0, 8).mapToObj(PinRows.RowKey::before).toList();
    cql.write(keys.stream().map(key -> rows.update(cid, key, Map.of("version", 1L), 0)).toList());
    BoundStatement read = rows.read(cid, keys);
    LongAdder requests = new LongAdder();
    Observer counting =
        (operation, _, _, _, _, _) -> requests.add(operation == Observer.Operation.READ ? 1 : 0);
    try (Cql counted =
        CqlSessions.open(AsScylla.config(SharedKeyspace.config().keyspace()), counting)) {
      for (List<Row> found : counted.all(Collections.nCopies(READS, read))) {
        assertEquals(keys.size(), found.size());
      }
    }
    assertEquals(READS, requests.sum());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT * FROM pins WHERE slot = ? AND cid = ? AND (part, key) IN ?          | may not be skipped
          SELECT * FROM pins WHERE slot = ? AND (cid, part) IN ? AND key = ?          | Mixing single column
          SELECT to_timestamp(now()) FROM system.local                                | Unknown function
          SELECT * FROM system_views.settings                                         | does not exist
          """)
  void aStatementThatOnlyCassandraAcceptsIsRejected(String statement, String reason) {
    if (AsScylla.PROXY != null) {
      assertNotNull(SharedKeyspace.cql().session().prepare(statement));
    }
    assertRejected(reason, () -> cql.prepare(statement));
  }

  @Test
  void valuesThatOnlyCassandraAcceptsAreRejected() {
    PreparedStatement some = cql.prepare("SELECT cid" + QUEUE + " AND position IN ? AND cid IN ?");
    List<ByteBuffer> cids = List.of(key(1), key(2));
    assertNull(cql.one(some.bind(PEER, LongStream.range(0, 50).boxed().toList(), cids)));
    assertRejected(
        "cartesian product",
        () -> cql.one(some.bind(PEER, LongStream.range(0, 51).boxed().toList(), cids)));
    long future = Instant.now().plus(Duration.ofDays(4)).toEpochMilli() * 1_000;
    BoundStatement delete =
        cql.prepare("DELETE FROM facts USING TIMESTAMP ? WHERE name = ?").bind(future, PEER);
    assertRejected("into the future", () -> cql.write(List.of(delete)));
  }

  private static void assertRejected(String reason, Executable statement) {
    String problem = assertThrows(ProblemException.class, statement).problem().toString();
    assertTrue(problem.contains(reason), problem);
  }

  @Test
  void aConditionalBatchReturnsOneRowPerStatement() {
    Emptying.empty(cql, "pins");
    String update =
        "UPDATE pins SET version = ? WHERE slot = 1 AND cid = ? AND part = ? AND key = ?";
    BatchStatement batch =
        BatchStatement.newInstance(
            DefaultBatchType.UNLOGGED,
            cql.prepare(update).bind(6L, key(1), (byte) 1, key(1)),
            cql.prepare(update + " IF version = null").bind(7L, key(1), (byte) 0, key(0)));
    assertInstanceOf(Decision.Applied.class, cql.decide(batch));

    List<Row> rows = cql.session().execute(batch).all();
    assertEquals(2, rows.size());
    assertEquals(6, rows.getFirst().size(), "[applied], the primary key and the version");
    assertTrue(rows.getFirst().isNull("version"));
    Decision.Refused refused = assertInstanceOf(Decision.Refused.class, cql.decide(batch));
    assertEquals(7, refused.found().getLong("version"));
  }

  @Test
  void theChecksRecognizeScyllaAndItsCommitLog() {
    CqlConfig config = AsScylla.config(SharedKeyspace.config().keyspace());
    String engine = new Schema(config, _ -> {}).status().engine();
    assertTrue(engine.startsWith("ScyllaDB 20"), engine);
    try (DriverCql own = CqlSessions.open(config, Observer.NONE)) {
      List<Checked> found =
          new ClusterChecks(own, Set.of(ClusterChecks.Risk.values()), Clock.systemUTC())
              .runWithUpkeep();
      assertFalse(ClusterChecks.hasFault(found), found.toString());
      assertEquals(CommitLog.LOSES_PLAIN_WRITES, CommitLog.of(own.session()));
    }
  }
}
