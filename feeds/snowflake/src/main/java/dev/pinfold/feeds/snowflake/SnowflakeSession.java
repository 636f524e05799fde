package dev.pinfold.feeds.snowflake;

import java.io.Closeable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Properties;
import java.util.ServiceLoader;

/// A JDBC connection to Snowflake.
final class SnowflakeSession implements Closeable {
  private static final Duration STATEMENT_TIMEOUT = Duration.ofHours(1);
  private static final ClassLoader LOADER = SnowflakeSession.class.getClassLoader();

  /// Receives a result set that is positioned on a row.
  @FunctionalInterface
  interface RowConsumer {
    void accept(ResultSet row) throws SQLException, IOException;
  }

  @FunctionalInterface
  private interface Call<T> {
    T run() throws SQLException, IOException;
  }

  private final Connection connection;

  SnowflakeSession(String url, Properties options) throws IOException {
    this.connection = call(() -> driver().connect(url, options));
  }

  private static Driver driver() throws IOException {
    return ServiceLoader.load(Driver.class, LOADER)
        .findFirst()
        .orElseThrow(() -> new IOException("the driver directory lacks snowflake-jdbc"));
  }

  /// The cloud storage clients in the driver find their parts through the context class loader.
  private static <T> T call(Call<T> call) throws IOException {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(LOADER);
    try {
      return call.run();
    } catch (SQLException e) {
      throw new IOException(
          "the request to Snowflake failed: " + String.valueOf(e.getMessage()).replace('\n', ' '),
          e);
    } catch (LinkageError e) {
      // An error would end the feed's thread, and with it the server.
      throw new IOException("the Snowflake driver cannot run on this Java runtime: " + e, e);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  void execute(String sql) throws IOException {
    select(sql, _ -> {});
  }

  /// Runs a statement and passes on the rows of its result, if it has one.
  void select(String sql, RowConsumer consumer) throws IOException {
    call(
        () -> {
          try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout((int) STATEMENT_TIMEOUT.toSeconds());
            if (statement.execute(sql)) {
              for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
                consumer.accept(rows);
              }
            }
            return true;
          }
        });
  }

  /// Runs a statement and returns the number of rows that it changed.
  long update(String sql) throws IOException {
    return call(
        () -> {
          try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout((int) STATEMENT_TIMEOUT.toSeconds());
            return statement.executeLargeUpdate(sql);
          }
        });
  }

  @Override
  public void close() throws IOException {
    call(
        () -> {
          connection.close();
          return true;
        });
  }
}
