package dev.pinfold.documents;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.JoinQuery;
import dev.pinfold.documents.query.JoinRows;
import dev.pinfold.documents.query.Projection;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Rows;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.ValueReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A snapshot of the database after some commit. It takes no locks and never blocks. It keeps
/// overwritten versions from being dropped: close it soon.
///
/// Safe for use by many threads.
public final class ReadView implements AutoCloseable {

  /// Number of slots, see [#scan(String, int, int, String)].
  public static final int SLOTS = Keys.SLOTS;

  private static final int GET_MAX = 256;

  private final Engine engine;
  private final Map<Integer, List<IndexDefinition>> indexes = new HashMap<>();
  private final Store.View view;

  ReadView(Engine engine) {
    this.engine = engine;
    // An index that is complete before the snapshot is taken is complete in it.
    for (CollectionState collection : engine.collections()) {
      indexes.put(collection.id(), collection.readableIndexes());
    }
    this.view = engine.store().view();
  }

  /// The document as JSON, or null.
  public byte @Nullable [] get(String collection, String id) {
    ValueReader document = read(collection, id);
    return document == null ? null : document.json();
  }

  /// The document as it is stored, or null.
  public @Nullable ValueReader read(String collection, String id) {
    CollectionState state = engine.find(collection);
    if (state == null) {
      return null;
    }
    byte[] packed = DocumentLayout.read(view, engine.documentKey(state, id));
    return packed == null ? null : new ValueReader(packed, state.schema());
  }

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
  public List<@Nullable ValueReader> read(String collection, List<String> ids) {
    CollectionState state = engine.find(collection);
    List<@Nullable ValueReader> documents = new ArrayList<>(ids.size());
    for (int first = 0; first < ids.size(); first += GET_MAX) {
      List<byte[]> keys = new ArrayList<>();
      for (String id : ids.subList(first, Math.min(ids.size(), first + GET_MAX))) {
        if (state == null) {
          documents.add(null);
        } else {
          keys.add(engine.documentKey(state, id));
        }
      }
      if (state != null) {
        get(state, keys, documents);
      }
    }
    return documents;
  }

  private void get(
      CollectionState state, List<byte[]> keys, List<@Nullable ValueReader> documents) {
    List<byte @Nullable []> records = view.get(keys);
    for (int i = 0; i < keys.size(); i++) {
      byte[] record = records.get(i);
      documents.add(
          record == null
              ? null
              : new ValueReader(DocumentLayout.whole(view, keys.get(i), record), state.schema()));
    }
  }

  /// Scans the documents of a collection in key order, which is random: from the one behind the
  /// document `after` on, which may be gone.
  ///
  /// @param after null for the beginning
  /// @throws ProblemException `invalid_id`
  public DocumentCursor scan(String collection, @Nullable String after) {
    return scan(collection, 0, SLOTS, after);
  }

  /// Scans a part of a collection. Each document is in one of [#SLOTS] slots, by a hash of its id,
  /// so equal ranges of slots have nearly equal numbers of documents: several threads can scan one
  /// snapshot in parallel.
  ///
  /// @param fromSlot the first slot
  /// @param toSlot the slot behind the last
  /// @param after the document to continue behind, or null for the beginning
  /// @throws ProblemException `invalid_id`
  public DocumentCursor scan(String collection, int fromSlot, int toSlot, @Nullable String after) {
    if (fromSlot < 0 || fromSlot > toSlot || toSlot > SLOTS) {
      throw new IllegalArgumentException("there are no slots " + fromSlot + " to " + toSlot);
    }
    CollectionSource source = source(collection);
    return new DocumentCursor(
        source,
        source.documents(view, fromSlot, toSlot, after == null ? null : source.keyOf(after)));
  }

  /// Begins a scan of an index.
  ///
  /// @throws ProblemException `index_not_found` if there was no such complete index when the view
  ///     was taken
  public IndexScan entries(String collection, String index) {
    CollectionState state = engine.find(collection);
    if (state != null) {
      for (IndexDefinition each : indexes.getOrDefault(state.id(), List.of())) {
        if (each.name().equals(index)) {
          return new IndexScan(view, each);
        }
      }
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.NOT_FOUND,
                "index_not_found",
                "collection " + collection + " has no index " + index)
            .with("index", index));
  }

  /// The value of a counter; 0 if nothing was ever added to it.
  ///
  /// @throws ProblemException `invalid_counter`
  public long counter(String name) {
    return engine.counter(view, name);
  }

  /// Visits the counters with a name that begins with `prefix` and a value other than 0, in the
  /// order of code points. They are streamed, however many there are.
  ///
  /// @throws ProblemException `invalid_counter`
  public void counters(String prefix, BiConsumer<String, Long> action) {
    engine.counters(view, prefix, action);
  }

  /// Streams the results of a query; closing them leaves the view open.
  public Rows rows(String collection, Query query) {
    return new Rows(source(collection), query);
  }

  /// A page of the results of a query.
  public Page find(String collection, Query query, Projection projection) {
    List<Document> documents = new ArrayList<>();
    CollectionSource source = source(collection);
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

  CollectionSource source(String collection) {
    CollectionState state = engine.collection(collection);
    return new CollectionSource(
        engine,
        state,
        view,
        (from, to, down) ->
            down ? view.scanDown(Table.INDEXES, from, to) : view.scan(Table.INDEXES, from, to),
        indexes.getOrDefault(state.id(), List.of()),
        false);
  }

  @Override
  public void close() {
    view.close();
  }
}
