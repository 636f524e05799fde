package dev.pinfold.bench.locks;

import java.io.IOException;
import java.sql.SQLException;

/// A concurrency control scheme, preloaded with a workload's documents. Thread-safe; each thread
/// acts as one client.
interface Scheme extends AutoCloseable {

  /// Returns the name shown in results and plots.
  String name();

  /// Changes one field, working for some time while nobody else may change it.
  void write(int client, int document, int field, int value, int workMillis) throws Exception;

  /// Changes every field, one after another.
  void writeAll(int client, int document, int value) throws Exception;

  /// Reads a whole document.
  void read(int client, int document) throws Exception;

  /// Searches all documents by a field, and finds none.
  void search(int client, int field) throws Exception;

  /// How often work was done in vain.
  default long retries() {
    return 0;
  }

  @Override
  void close() throws IOException, SQLException;
}
