package dev.pinfold.documents.query;

import dev.pinfold.documents.value.JsonWriter;
import dev.pinfold.documents.value.NodeNames;

/// Streams the results of a query. If there is no sort, or an index provides the order, only one
/// row is in memory at a time. Other sorts buffer rows up to the query's limit and spill to disk
/// when they exceed their memory budget.
///
/// Used by one thread. Must be closed.
public final class Rows implements AutoCloseable {
  /// Maximum number of documents that a union of indexes finds; of more, all are read.
  public static final int SORTED_MAX = 1_000_000;

  private final DocumentSource source;
  private final Query query;
  private final Results results;

  /// Plans and starts a query.
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_page_token`, `stale_page_token`
  public Rows(DocumentSource source, Query query) {
    this.source = source;
    this.query = query;
    this.results = source.query(query);
  }

  /// Moves to the next row; the first call moves to the first.
  public boolean next() {
    return results.next();
  }

  /// The current row.
  public Row row() {
    return results.row();
  }

  /// The names by which [Row#packed] is read. On shards they are not those of the collection's
  /// schema.
  public NodeNames names() {
    return source.names();
  }

  /// The current document as JSON, without its id.
  public byte[] json() {
    return JsonWriter.toJson(row().packed(), 0, NodeNames.ROOT, source.names());
  }

  /// The page token for the rows behind the current one.
  public String pageToken() {
    return results.order().token(query, results.place());
  }

  /// Returns the plan with the execution statistics so far.
  public Explanation explain() {
    return results.explain();
  }

  @Override
  public void close() {
    results.close();
  }
}
