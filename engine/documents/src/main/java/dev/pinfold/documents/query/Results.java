package dev.pinfold.documents.query;

/// The rows that a source returns for a query. Not thread-safe. Must be closed.
public interface Results extends AutoCloseable {
  /// Moves to the next row; the first call moves to the first.
  boolean next();

  Row row();

  /// The order that the rows come in.
  Order order();

  /// Returns the sort position of the current row.
  byte[] place();

  /// Returns the plan with the execution statistics so far.
  Explanation explain();

  @Override
  void close();
}
