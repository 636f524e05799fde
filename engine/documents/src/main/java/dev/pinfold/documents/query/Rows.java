package dev.pinfold.documents.query;

import dev.pinfold.documents.value.JsonWriter;
import dev.pinfold.documents.value.NodeNames;

/// Results of a query, streamed. Without a sort, or with one that an index serves, one row at a
/// time is in memory. Another sort holds as many rows as the limit, or all, and what is more than
/// its share of memory on disk.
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

  /// The plan, with the figures so far.
  public Explanation explain() {
    return results.explain();
  }

  @Override
  public void close() {
    results.close();
  }
}
