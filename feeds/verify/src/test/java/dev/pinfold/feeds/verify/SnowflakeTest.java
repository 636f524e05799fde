package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.DocumentRow;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.Warehouse;
import dev.pinfold.feeds.analytics.WarehouseSink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("feeds")
final class SnowflakeTest extends WarehouseContract {
  @Override
  SystemProcess start() throws IOException {
    // By default, the driver probes cloud metadata addresses.
    System.setProperty("net.snowflake.jdbc.disablePlatformDetection", "true");
    return Systems.snowflake(true);
  }

  @Override
  String driverName() {
    return "snowflake";
  }

  @Override
  Remote remote() {
    return new Remote(
        system.url("snowflake", "/pins/feeds?ssl=off&account=test&warehouse=loading"),
        "pinfold",
        Systems.SECRET,
        null);
  }

  @Override
  List<List<String>> query(String sql) throws SQLException {
    Properties options = new Properties();
    options.setProperty("disablePlatformDetection", "true");
    options.setProperty("CLIENT_OUT_OF_BAND_TELEMETRY_ENABLED", "false");
    options.setProperty("JDBC_QUERY_RESULT_FORMAT", "JSON");
    options.setProperty("user", "pinfold");
    options.setProperty("password", Systems.SECRET);
    String url = "jdbc:" + system.url("snowflake", "/?ssl=off&account=test&db=pins&schema=feeds");
    Driver jdbc =
        ServiceLoader.load(Driver.class, driver().getClass().getClassLoader())
            .findFirst()
            .orElseThrow();
    List<List<String>> rows = new ArrayList<>();
    try (Connection connection = jdbc.connect(url, options);
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        for (ResultSet result = statement.getResultSet(); result.next(); ) {
          List<String> cells = new ArrayList<>();
          for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
            cells.add(result.getString(column));
          }
          rows.add(cells);
        }
      }
    }
    return rows;
  }

  @Test
  void save_sessionHasEnded_reconnectsAndKeepsTheBuffer() throws Exception {
    List<Warehouse> sessions = new ArrayList<>();
    WarehouseSink sink =
        new WarehouseSink(
            () -> {
              sessions.add(driver().connect(remote(), Row.Kind.DOCUMENTS, false));
              return sessions.getLast();
            },
            name,
            Row.Kind.DOCUMENTS,
            directory.resolve("scratch"));
    try (Copy copy = sink.open()) {
      copy.write(new Batch(List.of(new DocumentRow("a", "1")), Map.of(), 1));
      sessions.getLast().close();
      assertNull(copy.progress());
      sessions.getLast().close();
      copy.save("{}", 2);
    }
    assertEquals(Map.of("a", json("1")), documents());
    assertEquals(3, sessions.size());
  }

  /// The emulator returns each row whose key is `chunk` and a number as a chunk of the largest
  /// size.
  @Test
  void digests_resultInLargeChunks_readsAllRows() throws Exception {
    List<String> keys = List.of("chunk1", "chunk2", "chunk3", "chunk4");
    try (Copy copy = sink(Row.Kind.DOCUMENTS).open()) {
      copy.write(
          new Batch(
              keys.stream().<Row>map(key -> new DocumentRow(key, "1")).toList(), Map.of(), 1));
      assertEquals(keys, copy.keys(null, 10).items());
    }
  }

  @Test
  void rebuild_switchFails_isReportedAndRetried() throws Exception {
    pins.want(1, 1, "first");
    run("CREATE TABLE @_rows AS SELECT 'mine' AS note");
    Feed feed = feed();
    feed.rebuild();
    feed.start(() -> false);
    // The live copy cannot open, so these rows have reached the second copy.
    await(feed, status -> status.carried() > 0);
    long failures = feed.status().failures();
    await(feed, status -> status.failures() > failures + 5 && status.failure() != null);
    run("DROP TABLE @_rows");
    awaitCurrent(feed);
    feed.close();
    assertEqual();
  }
}
