package dev.pinfold.documents;

import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.query.Projection;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Rows;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Collections;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.Indexes;
import dev.pinfold.documents.transaction.Part;
import dev.pinfold.documents.transaction.PartReader;
import dev.pinfold.documents.transaction.Transaction;
import dev.pinfold.documents.value.JsonWriter;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A collection of documents. Each write is a transaction of its own, committed when the call
/// returns. Reads return committed documents, and take no locks.
///
/// Safe for use by many threads.
public final class Collection {

  private static final int DELETED_AT_ONCE = 500;

  private final Engine engine;
  private volatile CollectionState state;
  private final Durability durability;

  Collection(Engine engine, CollectionState state, Durability durability) {
    this.engine = engine;
    this.state = state;
    this.durability = durability;
  }

  /// The collection as it is now: one that was dropped begins anew.
  private CollectionState state() {
    CollectionState now = state;
    if (now.isDropped()) {
      now = engine.collection(now.name());
      state = now;
    }
    return now;
  }

  /// The same collection, with another durability of its writes.
  public Collection with(Durability other) {
    return new Collection(engine, state(), other);
  }

  public String name() {
    return state().name();
  }

  /// Number of documents, as of the last commit.
  public long count() {
    return state().count();
  }

  /// The inferred schema.
  public Schema schema() {
    return state().schema();
  }

  /// The version of the schema: it grows with each path that is written, and is the same on all
  /// replicas. A collection that is dropped or emptied begins anew.
  public int schemaVersion() {
    return engine.schemaVersion(state());
  }

  private <T> T transact(String label, Function<Transaction, T> body) {
    return engine.transact(label, durability, List.of(), body);
  }

  /// Inserts or replaces a document.
  ///
  /// @param json its text in UTF-8
  /// @return whether it was inserted
  /// @throws dev.pinfold.base.ProblemException `invalid_json` and its like, `invalid_id`, limits
  public boolean put(String id, byte[] json) {
    return transact("put", transaction -> transaction.put(state(), id, json));
  }

  /// Inserts a document.
  ///
  /// @throws dev.pinfold.base.ProblemException `document_exists`
  public void insert(String id, byte[] json) {
    transact(
        "insert",
        transaction -> {
          transaction.insert(state(), id, json);
          return Boolean.TRUE;
        });
  }

  /// Deletes a document.
  ///
  /// @return whether there was one
  public boolean delete(String id) {
    return transact("delete", transaction -> transaction.delete(state(), id));
  }

  /// Sets a part of a document. Creates missing objects on the way, but no array elements.
  /// Concurrent writes of other parts of the document do not wait for each other.
  ///
  /// @throws dev.pinfold.base.ProblemException `document_not_found`, `path_conflict`,
  ///     `element_not_found`, `invalid_path`
  public void set(String id, Path path, byte[] json) {
    transact(
        "set",
        transaction -> {
          transaction.set(state(), id, path, json);
          return Boolean.TRUE;
        });
  }

  /// Removes a part of a document.
  ///
  /// @return whether there was one
  public boolean remove(String id, Path path) {
    return transact("remove", transaction -> transaction.remove(state(), id, path));
  }

  /// Inserts an element into an array. Concurrent writes of other elements are safe.
  ///
  /// @param position before the element at that position; the array's size or -1 for the end
  /// @return the new element's id, which it keeps
  public int insertElement(String id, Path array, int position, byte[] json) {
    return transact(
        "insert element",
        transaction -> transaction.insertElement(state(), id, array, position, json));
  }

  /// The document as JSON, or null. Costs one look-up if the document is one record.
  public byte @Nullable [] get(String id) {
    ValueReader document = read(id);
    return document == null ? null : document.json();
  }

  /// The document as it is stored, or null.
  public @Nullable ValueReader read(String id) {
    byte[] key = engine.documentKey(state(), id);
    byte[] packed = engine.store().documents().get(key);
    if (packed == null) {
      return null;
    }
    if (DocumentLayout.isSpread(packed)) {
      // Several records are read from a snapshot.
      try (Store.View view = engine.store().view()) {
        packed = DocumentLayout.read(view, key);
        if (packed == null) {
          return null;
        }
      }
    }
    return new ValueReader(packed, state().schema());
  }

  /// A part of a document as JSON, or null. A path that no document has costs no look-up.
  public byte @Nullable [] get(String id, Path path) {
    Part part = PartReader.read(engine, state(), id, path);
    return part == null ? null : JsonWriter.toJson(part.packed(), 0, part.node(), state().schema());
  }

  /// Some results of a query, at one moment.
  public Page find(Query query) {
    return find(query, Projection.ALL);
  }

  /// Some results of a query, at one moment.
  public Page find(Query query, Projection projection) {
    try (ReadView view = new ReadView(engine)) {
      return view.find(state().name(), query, projection);
    }
  }

  /// The plan of a query.
  ///
  /// @param run whether to run the query too, for actual figures
  public Explanation explain(Query query, boolean run) {
    try (ReadView view = new ReadView(engine);
        Rows rows = view.rows(state().name(), query)) {
      while (run && rows.next()) {
        rows.row();
      }
      return rows.explain();
    }
  }

  /// Deletes the documents that satisfy a filter, some hundreds in one transaction. If none is
  /// left, the schema begins anew; indexes stay.
  ///
  /// @param progress receives the number of documents deleted
  /// @return how many there were
  public long deleteAll(Filter filter, LongConsumer progress) {
    long deleted = 0;
    try (ReadView view = new ReadView(engine);
        Rows rows = view.rows(state().name(), new Query(filter, Sort.NONE, 0, null))) {
      List<String> ids = new ArrayList<>();
      boolean more = true;
      while (more) {
        more = rows.next();
        if (more) {
          ids.add(rows.row().id());
        }
        if (ids.size() == DELETED_AT_ONCE || !more) {
          deleted += delete(ids, filter);
          progress.accept(deleted);
          ids.clear();
        }
      }
    }
    if (count() == 0) {
      new Collections(engine).renewIfEmpty(state());
    }
    return deleted;
  }

  /// Deletes those documents that still satisfy the filter.
  private int delete(List<String> ids, Filter filter) {
    if (ids.isEmpty()) {
      return 0;
    }
    Query query = new Query(new Filter.And(List.of(Filter.ids(ids), filter)), Sort.NONE, 0, null);
    return transact(
        "delete",
        transaction -> {
          List<Document> found =
              new DatabaseTransaction(engine, transaction).findForUpdate(name(), query);
          found.forEach(document -> transaction.delete(state(), document.id()));
          return found.size();
        });
  }

  /// Drops the collection with its documents, indexes and schema.
  public void drop() {
    new Collections(engine).drop(state());
  }

  /// Gives the collection another name.
  ///
  /// @throws dev.pinfold.base.ProblemException `collection_exists`, `invalid_collection`
  public void rename(String name) {
    new Collections(engine).rename(state(), name);
  }

  /// Imports documents from a stream of lines.
  ///
  /// @param idPath the path of the id in a line; null for the member `_id`, or a generated id
  public Importer importer(@Nullable Path idPath) {
    return new Importer(engine, state(), idPath, new SecureRandom());
  }

  /// Creates an index online, or resumes an interrupted build.
  ///
  /// @param progress receives the number of documents done
  /// @throws dev.pinfold.base.ProblemException `index_exists`, `invalid_index`,
  ///     `index_parallel_arrays`, `index_too_many_entries`
  public void createIndex(String name, List<Path> paths, LongConsumer progress) {
    createIndex(name, paths, IndexOptions.DEFAULT, progress);
  }

  /// Creates an index online, or resumes an interrupted build.
  ///
  /// @param progress receives the number of documents done
  public void createIndex(
      String name, List<Path> paths, IndexOptions options, LongConsumer progress) {
    createIndex(name, paths, options, IndexRule.NONE, progress);
  }

  /// Creates an index online that demands something of the documents, or resumes an interrupted
  /// build.
  ///
  /// @param progress receives the number of documents done
  /// @throws dev.pinfold.base.ProblemException as above, and `duplicate_value` if documents have
  ///     the same values already
  public void createIndex(
      String name, List<Path> paths, IndexOptions options, IndexRule rule, LongConsumer progress) {
    IndexDefinition.refuseId(paths);
    try (ReadView view = new ReadView(engine)) {
      IndexDefinition.refusePositions(paths, view.source(state().name())::mayHaveArrays);
    }
    IndexDefinition wanted = new IndexDefinition(0, name, paths, options.sparse());
    new Indexes(engine).create(state(), wanted, rule, progress);
  }

  /// Creates an index online.
  public void createIndex(String name, IndexOptions options, Path... paths) {
    createIndex(name, List.of(paths), options, _ -> {});
  }

  /// Creates an index online that demands something of the documents.
  public void createIndex(String name, IndexRule rule, Path... paths) {
    createIndex(name, List.of(paths), IndexOptions.DEFAULT, rule, _ -> {});
  }

  /// Creates an index online.
  public void createIndex(String name, Path... paths) {
    createIndex(name, List.of(paths), _ -> {});
  }

  /// Drops an index.
  ///
  /// @return whether there was one
  public boolean dropIndex(String name) {
    return new Indexes(engine).drop(state(), name);
  }

  /// The complete indexes.
  public List<IndexDefinition> indexes() {
    return state().readableIndexes();
  }

  /// What one of them demands of the documents.
  public IndexRule rule(IndexDefinition index) {
    return state().rule(index);
  }
}
