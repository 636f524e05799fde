package dev.pinfold.documents.query;

/// The rows of a query, as a source gives them. Used by one thread. Must be closed.
public interface Results extends AutoCloseable {
  /// Moves to the next row; the first call moves to the first.
  boolean next();

  Row row();

  /// The order that the rows come in.
  Order order();

  /// Where the current row stands in that.
  byte[] place();

  /// The plan, with the figures so far.
  Explanation explain();

  @Override
  void close();
}
