package dev.pinfold.feeds.analytics;

import dev.pinfold.base.MemoryPool;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.duckdb.DuckDBDriver;

/// An in-process DuckDB connection. It downloads no extensions, has a memory limit, and spills to a
/// directory.
///
/// Used by one thread.
final class Duck implements Closeable {
  /// The least memory that DuckDB recommends per thread.
  private static final long THREAD_BYTES = 128L << 20;

  private static final long BYTES_MAX = 2L << 30;

  private final Connection connection;

  /// @param threadsMax fewer threads are used if the memory limit is too low for them
  Duck(Path scratch, int threadsMax) throws IOException {
    long bytes = Math.clamp(MemoryPool.nativeBytes(), THREAD_BYTES, BYTES_MAX);
    long threads = Math.min(threadsMax, bytes / THREAD_BYTES);
    Properties options = new Properties();
    options.setProperty("autoinstall_known_extensions", "false");
    options.setProperty("autoload_known_extensions", "false");
    options.setProperty("threads", String.valueOf(threads));
    options.setProperty("memory_limit", (bytes >> 20) + "MiB");
    options.setProperty("temp_directory", scratch.resolve("spilled").toString());
    options.setProperty("jdbc_stream_results", "true");
    try {
      this.connection = new DuckDBDriver().connect("jdbc:duckdb:", options);
    } catch (SQLException | LinkageError e) {
      throw new IOException("cannot start DuckDB: " + e, e);
    }
    run("SET TimeZone = 'UTC'");
  }

  static String literal(Object text) {
    return "'" + text.toString().replace("'", "''") + "'";
  }

  /// A file for a function that takes patterns.
  static String file(Path file) {
    return literal(file.toString().replaceAll("[*?\\[]", "[$0]"));
  }

  /// The rows of some Parquet files, of which there is one at least.
  static String rowsOf(List<Path> files) {
    return files.stream()
        .map(Duck::file)
        .collect(Collectors.joining(",", "read_parquet([", "], hive_partitioning = false)"));
  }

  void run(String sql) throws IOException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Hands over the first column of each row.
  void each(Consumer<String> action, String sql, String... parameters) throws IOException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          action.accept(rows.getString(1));
        }
      }
    } catch (SQLException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
