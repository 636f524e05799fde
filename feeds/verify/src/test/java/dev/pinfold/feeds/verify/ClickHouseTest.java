package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.analytics.ClickHouseSink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("feeds")
final class ClickHouseTest extends SinkContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.clickHouse(true);
  }

  @Override
  Sink sink(Row.Kind kind) {
    return new ClickHouseSink(remote(), "feeds." + name, kind);
  }

  @Override
  List<String> lines() throws Exception {
    return select(
            "SELECT concat_ws('|', cid, status, size, id, owner, name) AS line FROM @_requests UNION ALL SELECT concat_ws('|', cid, peer, status) FROM @_placements")
        .map(row -> row.path("line").asText())
        .toList();
  }

  @Override
  Map<String, JsonNode> documents() throws Exception {
    return byId(select("SELECT * FROM @"));
  }

  @Override
  void empty() throws Exception {
    run("TRUNCATE TABLE @_rows");
  }

  @Override
  boolean refusePoison() throws IOException {
    run("ALTER TABLE @_rows ADD CONSTRAINT wholesome CHECK document NOT LIKE '%poison%'");
    return true;
  }

  @Override
  AutoCloseable rejectAllRows(Flaky connection) throws IOException {
    run("ALTER TABLE @_rows ADD CONSTRAINT broken CHECK removed = 1");
    return () -> run("ALTER TABLE @_rows DROP CONSTRAINT broken");
  }

  private Remote remote() {
    return new Remote(system.url("http", ""), "pinfold", Systems.SECRET, null);
  }

  private String run(String sql) throws IOException {
    return call(remote(), "POST", "/", sql.replace("@", "feeds." + name));
  }

  private Stream<JsonNode> select(String sql) throws IOException {
    return run(sql + " FORMAT JSONEachRow").lines().map(SinkContract::json);
  }

  @Test
  void aRebuildDropsAnOldTableAboveTheDropLimit() throws Exception {
    pins.change(100, 50);
    Feed feed = feed();
    carry(feed);
    run("SET max_table_size_to_drop = 1");
    try {
      assertThrows(IOException.class, () -> run("DROP TABLE @_rows"));
      feed.rebuild();
      carry(feed);
    } finally {
      run("SET max_table_size_to_drop = DEFAULT");
    }
    assertEqual();
    assertEquals("0", run("EXISTS TABLE @_next").strip());
  }

  @Test
  void aRebuildKeepsAForeignTable() throws Exception {
    run("CREATE TABLE @_next ENGINE = MergeTree ORDER BY word AS SELECT 'mine' AS word");
    cancelBlockedRebuild();
    assertEquals("mine", run("SELECT * FROM @_next").strip());
  }

  @Test
  void loadsTheParquetFiles() throws Exception {
    Path lake = directory.resolve("lake");
    Feed feed = feed(pins.source, ParquetTest.sink(lake, directory, Row.Kind.PINS));
    for (int file = 0; file < 3; file++) {
      pins.change(500, 200);
      carry(feed);
    }
    assertSameLines(
        pins.lines(),
        select(
                "SELECT * FROM (SELECT * FROM file('"
                    + lake
                    + "/pins/*.parquet') ORDER BY stamp DESC LIMIT 1 BY cid) WHERE NOT removed")
            .flatMap(Pins::lines)
            .toList());
  }
}
