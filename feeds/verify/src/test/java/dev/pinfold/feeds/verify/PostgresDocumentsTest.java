package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.databases.DocumentField;
import dev.pinfold.feeds.databases.DocumentTable;
import dev.pinfold.feeds.databases.PostgresMemory;
import dev.pinfold.feeds.databases.PostgresSink;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Documents in a PostgreSQL table with typed columns and monthly partitions.
@Tag("feeds")
final class PostgresDocumentsTest extends MappedDocumentsContract {
  private static final String PARTITIONS =
      "SELECT id || ' ' || tableoid::regclass FROM documents ORDER BY id";

  @Override
  SystemProcess start() throws IOException {
    return Systems.postgres(false);
  }

  private Remote remote() {
    return new Remote(system.url("postgresql", "/postgres"), "pinfold", Systems.SECRET, null);
  }

  private Sink sink(DocumentTable layout) {
    return new PostgresSink(remote(), "chat", Row.Kind.DOCUMENTS, layout);
  }

  @Override
  Sink sink() {
    return sink(new DocumentTable(FIELDS, SENT));
  }

  private Feed feed(DocumentTable layout) {
    return feed(messages(), sink(layout), Clock.systemUTC());
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:" + system.url("postgresql", "/postgres?currentSchema=chat"),
        "pinfold",
        Systems.SECRET);
  }

  private List<String> run(String sql) throws SQLException {
    return SinkContract.column(connect(), sql);
  }

  @Override
  List<String> lines() throws SQLException {
    return run(
        """
        SELECT concat_ws('|', id, "from", "to", "order", score, "isRead"::text, (extract(epoch FROM sent) * 1000)::bigint)
        FROM documents
        """);
  }

  @Override
  void empty() throws SQLException {
    run("DROP SCHEMA IF EXISTS chat CASCADE");
  }

  @Override
  void tamper() throws SQLException {
    run("UPDATE documents SET \"order\" = 0 WHERE id = 'a'");
    run("DELETE FROM documents WHERE id = 'b'");
    run("UPDATE documents SET id = 'stranger' WHERE id = 'c'");
  }

  @Test
  void follow_changedPartitionKey_movesTheRowToItsMonthInUtc() throws Exception {
    put("a", "x", "y", OCTOBER);
    put("b", "x", "y", OCTOBER.minusMillis(1));
    carry(feed());
    assertEquals(List.of("a documents_2025_10", "b documents_2025_09"), run(PARTITIONS));
    put("a", "x", "y", Instant.parse("2025-12-31T23:59:59.999Z"));
    putRaw("b", Map.of("times", Map.of("sent", "2025-12-31T23:30:00-01:00")));
    carry(feed());
    assertEquals(List.of("a documents_2025_12", "b documents_2026_01"), run(PARTITIONS));
  }

  @Test
  void follow_partitionKeyMissingOrOutOfRange_deadLettersTheRow() throws Exception {
    put("a", "x", "y", OCTOBER);
    putRaw("b", Map.of("from", "x"));
    putRaw("c", Map.of("times", Map.of("sent", "2100-01-01T00:00:00Z")));
    Feed feed = feed();
    carry(feed);
    String reason =
        ": the field times.sent is the partition key, and must be a time in the years 1970 to 2099";
    assertEquals(List.of("b" + reason, "c" + reason), refusals(feed));
    assertEqual();
  }

  @Test
  void follow_newMonthDuringAnOpenQuery_doesNotWaitForIt() throws Exception {
    put("a", "x", "y", OCTOBER);
    carry(feed());
    try (Connection reader = connect();
        Statement query = reader.createStatement()) {
      reader.setAutoCommit(false);
      query.execute("SELECT count(*) FROM documents");
      put("b", "x", "y", OCTOBER.minusMillis(1));
      carry(feed());
    }
    assertEqual();
  }

  @Test
  void rebuild_changedLayout_convertsTheTable() throws Exception {
    change(50);
    carry(feed(DocumentTable.PLAIN));
    run("CREATE INDEX mine ON documents USING gin (document)");
    DocumentField orderAsFloat = new DocumentField("order", DocumentField.Type.FLOAT, "order");
    convert(new DocumentTable(List.of(orderAsFloat), null));
    convert(new DocumentTable(FIELDS, null));
    assertEqual();
    assertEquals(List.of("mine"), run("SELECT to_regclass('mine')"));
    convert(new DocumentTable(FIELDS, SENT));
    assertEqual();
    assertTrue(run(PARTITIONS).stream().allMatch(row -> row.matches("(?s).* documents_\\d+_\\d+")));
    convert(DocumentTable.PLAIN);
  }

  private void convert(DocumentTable layout) {
    Feed feed = feed(layout);
    String failure = String.valueOf(feed.catchUp().failure());
    assertTrue(failure.contains("run `pinfold feed rebuild`"), failure);
    feed.rebuild();
    carry(feed);
    assertEquals(0, check(feed));
  }

  /// Earlier releases created the table with this statement.
  @Test
  void follow_tableOfAnEarlierRelease_resumesFromItsPosition() throws Exception {
    change(50);
    carry(feed(DocumentTable.PLAIN));
    run(
        """
        ALTER TABLE documents RENAME TO moved;
        CREATE TABLE documents (id text COLLATE "C" PRIMARY KEY, document jsonb NOT NULL);
        INSERT INTO documents TABLE moved
        """);
    put("new", "x", "y", OCTOBER);
    Feed feed = feed(DocumentTable.PLAIN);
    assertEquals(1, carry(feed).carried());
    assertEquals(0, check(feed));
  }

  @Test
  void readMemory_roleWithLargeWorkMem_warns() throws Exception {
    change(50);
    carry(feed());
    run("VACUUM ANALYZE documents");
    PostgresMemory defaults = PostgresMemory.read(remote(), "chat");
    assertEquals(
        "shared_buffers 128MiB, effective_cache_size 4GiB, work_mem 4MiB, maintenance_work_mem 64MiB",
        defaults.summary());
    assertEquals(List.of(), defaults.warnings());
    assertTrue(defaults.indexBytes() > 0);
    run("ALTER ROLE pinfold SET work_mem = '256MB'");
    try {
      assertEquals(
          "work_mem (256MiB) for each of 100 connections exceeds effective_cache_size (4GiB)",
          PostgresMemory.read(remote(), "chat").warnings().getFirst().found());
    } finally {
      run("ALTER ROLE pinfold RESET work_mem");
    }
  }
}
