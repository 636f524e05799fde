package dev.pinfold.feeds.databases;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Remote;
import java.io.Closeable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import org.postgresql.Driver;

/// A PostgreSQL connection whose search path is one schema. A failed statement rolls back its
/// transaction. The connection keeps no session state, so it works through a pooler such as
/// PgBouncer in transaction mode.
final class PostgresLink implements Closeable {
  /// Classes of errors that blame a value: it is invalid, breaks a constraint, or is too large.
  private static final Pattern OF_DATA = Pattern.compile("(22|23|54).*");

  private final Connection connection;
  private final String settings;
  private boolean inTransaction;

  /// @param limit for each answer
  PostgresLink(Remote remote, String schema, Duration limit) throws IOException {
    // The timeout ends the transaction of a server that was lost, which would block its successor.
    this.settings =
        "SET LOCAL search_path = \"%s\", pg_temp; SET LOCAL jit = off; SET LOCAL idle_in_transaction_session_timeout = '30s'"
            .formatted(schema);
    Properties options = new Properties();
    options.setProperty("ApplicationName", "pinfold");
    options.setProperty("connectTimeout", String.valueOf(Remote.CONNECTING.toSeconds()));
    options.setProperty("socketTimeout", String.valueOf(limit.toSeconds()));
    options.setProperty("tcpKeepAlive", "true");
    // A plan that was made for empty tables must not be reused, and poolers lose named statements.
    options.setProperty("prepareThreshold", "0");
    options.compute("user", (_, _) -> remote.user());
    options.compute("password", (_, _) -> remote.secret());
    if (remote.authorities() != null) {
      options.setProperty("sslmode", "verify-full");
      options.setProperty("sslrootcert", remote.authorities().toString());
    }
    try {
      this.connection =
          Objects.requireNonNull(
              new Driver()
                  .connect("jdbc:postgresql:" + remote.url().getRawSchemeSpecificPart(), options));
      connection.setAutoCommit(false);
    } catch (SQLException e) {
      throw new IOException(remote + ": " + e.getMessage(), e);
    }
  }

  /// Runs a statement, and returns the first column of its rows.
  List<String> run(String sql, Object... parameters) throws IOException {
    if (!inTransaction) {
      inTransaction = true;
      run(settings);
    }
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      List<String> column = new ArrayList<>();
      if (statement.execute()) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          column.add(rows.getString(1));
        }
      }
      return column;
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /// The same in a transaction of its own.
  List<String> read(String sql, Object... parameters) throws IOException {
    List<String> column = run(sql, parameters);
    commit();
    return column;
  }

  void commit() throws IOException {
    inTransaction = false;
    try {
      connection.commit();
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private IOException failure(SQLException cause) {
    String reason = "PostgreSQL: " + cause.getMessage();
    inTransaction = false;
    try {
      connection.rollback();
    } catch (SQLException e) {
      cause.addSuppressed(e);
    }
    return OF_DATA.matcher(String.valueOf(cause.getSQLState())).matches()
        ? new Copy.RefusedException(reason, cause)
        : new IOException(reason, cause);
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
