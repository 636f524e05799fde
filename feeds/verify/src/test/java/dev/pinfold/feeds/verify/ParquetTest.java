package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.analytics.ParquetFiles;
import dev.pinfold.feeds.analytics.ParquetSink;
import dev.pinfold.systems.SystemProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Needs no server, so it runs the contract among the quick tests.
@Tag("feeds")
final class ParquetTest extends SinkContract {
  @Override
  SystemProcess start() throws IOException {
    return SystemProcess.disk(false);
  }

  @Override
  Sink sink(Row.Kind kind) {
    return sink(system.data().resolve(name), directory, kind);
  }

  @Override
  List<String> lines() throws Exception {
    return present("cid").flatMap(Pins::lines).toList();
  }

  @Override
  Map<String, JsonNode> documents() throws Exception {
    return byId(present("id"));
  }

  @Override
  void empty() throws Exception {
    Files.move(system.data().resolve(name + "/pins"), system.data().resolve("away"));
  }

  static ParquetSink sink(Path lake, Path directory, Row.Kind kind) {
    return new ParquetSink(
        new ParquetFiles(new DirectoryTarget(lake), "pins"),
        kind,
        directory.resolve("scratch"),
        Clock.systemUTC());
  }

  @Override
  boolean refusePoison() {
    return false;
  }

  private List<String> select(String sql) throws SQLException {
    return column(
        DriverManager.getConnection("jdbc:duckdb:"),
        sql.replace("@", "'" + system.data().resolve(name) + "/pins/*.parquet'"));
  }

  private Stream<JsonNode> present(String key) throws SQLException {
    return select(
            "SELECT to_json(t) FROM (SELECT DISTINCT ON ("
                + key
                + ") * FROM @ ORDER BY stamp DESC) t WHERE NOT removed")
        .stream()
        .map(SinkContract::json);
  }

  /// Only this test needs a file system that can be filled, which requires a mount.
  @Override
  @Test
  @SuppressWarnings("JUnitMethodInvoked") // Runs the inherited test with another setup.
  void follow_systemKilledEmptiedFrozenAndFull_matchesTheStore() throws Exception {
    system.close();
    system = SystemProcess.disk(true);
    super.follow_systemKilledEmptiedFrozenAndFull_matchesTheStore();
  }

  @Test
  void savesNoProgressIfAnotherWriterHasDeletedItsBuffer() throws Exception {
    pins.want(1, 1, "buffered");
    try (Sink sink = sink(Row.Kind.PINS);
        Copy first = sink.open()) {
      first.write(new Batch(pins.source.page(null, 1).items(), Map.of(), 1));
      try (Copy second = sink.open()) {
        assertThrows(IOException.class, () -> first.save("after the row", 2));
        assertNull(second.progress());
      }
    }
  }

  @Test
  void hasOnlyWhatAllWarehousesLoad() throws Exception {
    pins.change(200, 100);
    carry(feed());
    assertEquals(
        List.of("INT_32", "INT_64", "LIST", "TIMESTAMP_MICROS", "UTF8"),
        select(
            "SELECT DISTINCT converted_type FROM parquet_schema(@) WHERE converted_type IS NOT NULL ORDER BY 1"));
    assertEquals(List.of("SNAPPY"), select("SELECT DISTINCT compression FROM parquet_metadata(@)"));
    assertEquals(
        List.of("1"), select("SELECT DISTINCT format_version FROM parquet_file_metadata(@)"));
  }
}
