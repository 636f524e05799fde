package dev.pinfold.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.JoinQuery;
import dev.pinfold.documents.query.JoinRows;
import dev.pinfold.documents.query.Projection;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Rows;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.ValueReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A snapshot of the database after a commit. It takes no locks and never blocks. Close it
/// promptly, because it prevents overwritten versions from being compacted away.
///
/// Safe for use by many threads.
public abstract class ReadView implements AutoCloseable {

  /// Number of slots, see [#scan(String, int, int, String)].
  public static final int SLOTS = Keys.SLOTS;

  protected ReadView() {}

  /// A collection as queries read it.
  protected abstract DocumentSource source(String collection);

  /// Returns the fully built index with this name, or null.
  protected abstract @Nullable IndexDefinition index(String collection, String name);

  /// Scans an index, by the whole keys of its entries.
  protected abstract RecordCursor entries(
      String collection, IndexDefinition index, byte[] from, byte[] to, boolean down);

  /// The schema of a collection, as far as the documents that may match a filter need it.
  public abstract Schema schema(String collection, Filter filter);

  /// The document as JSON, or null.
  public byte @Nullable [] get(String collection, String id) {
    ValueReader document = read(collection, id);
    return document == null ? null : document.json();
  }

  /// The document as it is stored, or null.
  public abstract @Nullable ValueReader read(String collection, String id);

  /// The documents of some ids as JSON, in their order, null for missing ones. Cheaper than one by
  /// one.
  ///
  /// @throws ProblemException `invalid_id`
  public List<byte @Nullable []> get(String collection, List<String> ids) {
    List<byte @Nullable []> documents = new ArrayList<>(ids.size());
    for (ValueReader document : read(collection, ids)) {
      documents.add(document == null ? null : document.json());
    }
    return documents;
  }

  /// The documents of some ids as they are stored, likewise.
  public abstract List<@Nullable ValueReader> read(String collection, List<String> ids);

  /// Scans the documents of a collection in key order, which is random: from the one behind the
  /// document `after` on, which may be gone.
  ///
  /// @param after null for the beginning
  /// @throws ProblemException `invalid_id`
  public DocumentCursor scan(String collection, @Nullable String after) {
    return scan(collection, 0, SLOTS, after);
  }

  /// Scans part of a collection. A hash of its id assigns each document to one of [#SLOTS] slots,
  /// so equal slot ranges contain nearly equal numbers of documents. Several threads can scan one
  /// snapshot in parallel.
  ///
  /// @param fromSlot the first slot, inclusive
  /// @param toSlot the last slot, exclusive
  /// @param after the id of the document to resume after, or null to start at the beginning
  /// @throws ProblemException `invalid_id`
  public DocumentCursor scan(String collection, int fromSlot, int toSlot, @Nullable String after) {
    if (fromSlot < 0 || fromSlot > toSlot || toSlot > SLOTS) {
      throw new IllegalArgumentException("invalid slot range " + fromSlot + " to " + toSlot);
    }
    DocumentSource source = source(collection);
    return new DocumentCursor(
        source, source.documents(fromSlot, toSlot, after == null ? null : source.keyOf(after)));
  }

  /// Returns the sort key of a document, which need not exist. Scans, and index entries with equal
  /// values, are in the unsigned order of these keys.
  ///
  /// @throws ProblemException `invalid_id`
  public byte[] sortKey(String collection, String id) {
    return source(collection).keyOf(id);
  }

  /// Begins a scan of an index.
  ///
  /// @throws ProblemException `index_not_found` if there was no such complete index when the view
  ///     was taken
  public IndexScan entries(String collection, String index) {
    IndexDefinition found = index(collection, index);
    if (found != null) {
      return new IndexScan((from, to, down) -> entries(collection, found, from, to, down), found);
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.INDEX_NOT_FOUND,
                "collection " + collection + " has no index " + index)
            .with("index", index));
  }

  /// The value of a counter; 0 if nothing was ever added to it.
  ///
  /// @throws ProblemException `invalid_counter`
  public abstract long counter(String name);

  /// Visits the counters with a name that begins with `prefix` and a value other than 0, in the
  /// order of code points. They are streamed, however many there are.
  ///
  /// @throws ProblemException `invalid_counter`
  public abstract void counters(String prefix, BiConsumer<String, Long> action);

  /// Returns a [counter array][DatabaseTransaction#addToArray] without its trailing zeros.
  public long[] counterArray(String name) {
    return new long[0];
  }

  /// Visits the counter arrays whose names begin with `prefix`, except those that are all 0.
  public void counterArrays(String prefix, BiConsumer<String, long[]> action) {}

  /// Streams the results of a query; closing them leaves the view open.
  public Rows rows(String collection, Query query) {
    return new Rows(source(collection), query);
  }

  /// A page of the results of a query.
  public Page find(String collection, Query query, Projection projection) {
    List<Document> documents = new ArrayList<>();
    DocumentSource source = source(collection);
    try (Rows rows = new Rows(source, query)) {
      String token = null;
      while (rows.next()) {
        documents.add(
            new Document(
                rows.row().id(),
                projection.toJson(rows.row().id(), rows.row().packed(), source.names())));
        token = query.limit() > 0 && documents.size() == query.limit() ? rows.pageToken() : null;
      }
      return new Page(documents, token);
    }
  }

  /// Streams the results of a join; closing them leaves the view open.
  public JoinRows join(String left, String right, JoinQuery query) {
    return new JoinRows(source(left), source(right), query);
  }

  /// The documents of a collection as path records, `d:collection:document:path = value`.
  public void dump(String collection, Consumer<String> lines) {
    Dump.collection(this, collection, lines);
  }

  @Override
  public abstract void close();
}
