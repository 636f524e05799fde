package dev.pinfold.feeds.analytics;

import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A connection to one schema of a cloud data warehouse. Optional drivers implement it.
///
/// A table contains versions of rows. Each version has the columns of its row and the fields
/// `stamp`, `digest` and `removed`. The version of a key with the highest `stamp` is current. The
/// versions of the empty key have the field `progress`, and are marked as removed.
///
/// Used by one thread. Table and view names consist of letters, digits and `_`.
public interface Warehouse extends Closeable {
  /// The service that a driver directory provides.
  interface Driver {
    /// Opens a connection for rows of one kind.
    ///
    /// @param remote its secret is the complete content of the secret file
    /// @param defaultCredentials whether the driver may search the environment and the cloud's
    ///     metadata service for credentials
    Warehouse connect(Remote remote, Row.Kind kind, boolean defaultCredentials) throws IOException;
  }

  /// The origin of the object that has a table's name.
  enum Origin {
    ABSENT,
    FEED,
    FOREIGN
  }

  /// Receives the current version of a key.
  @FunctionalInterface
  interface DigestConsumer {
    void accept(String key, long stamp, long digest) throws IOException;
  }

  Origin origin(String table) throws IOException;

  /// Creates a table unless it exists.
  void createTable(String table) throws IOException;

  /// Creates a view unless it exists.
  void createView(String view, String query) throws IOException;

  /// Returns the qualified and quoted name of a table or view.
  String identifier(String name);

  /// Returns a query for the current rows of a table.
  String currentRows(String table);

  /// Returns a query with one row for each element of an array column in a view of pins.
  ///
  /// @param pinColumns the columns of the pin that precede those of the element
  String elements(String view, List<String> pinColumns, String array);

  /// Appends the versions in a file of JSON lines, atomically.
  ///
  /// @param lines the number of lines in the file
  void load(String table, Path file, long lines) throws IOException;

  /// Returns the current progress, or null if the table has none.
  @Nullable String progress(String table) throws IOException;

  /// Reads the digests of the current rows.
  void digests(String table, DigestConsumer consumer) throws IOException;

  /// Deletes the versions that are not current.
  void compact(String table) throws IOException;

  /// Replaces the content of a table with that of another, atomically.
  void replace(String table, String source) throws IOException;

  void drop(String table) throws IOException;
}
