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
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A collection of documents. Each write runs in its own transaction, which is committed when the
/// call returns. Reads return committed documents and take no locks.
///
/// Safe for use by many threads.
public abstract class Collection {

  private static final int DELETED_AT_ONCE = 500;

  protected Collection() {}

  /// A view for one query.
  protected abstract ReadView view();

  /// Runs a transaction with the durability of its writes.
  protected abstract <T> T inTransaction(String label, Function<DatabaseTransaction, T> body);

  /// Called when all its documents were deleted.
  protected abstract void emptied();

  /// Where an import puts documents.
  protected abstract Importer.Destination destination();

  /// The same collection, with another durability of its writes.
  public abstract Collection with(Durability other);

  public abstract String name();

  /// Number of documents, as of the last commit.
  public abstract long count();

  /// The inferred schema.
  public abstract Schema schema();

  /// Returns the schema version. It increases with each new path and is the same on all replicas.
  /// It is reset when the collection is dropped or emptied.
  public abstract int schemaVersion();

  /// Inserts or replaces a document.
  ///
  /// @param json its text in UTF-8
  /// @return whether it was inserted
  /// @throws dev.pinfold.base.ProblemException `invalid_json` and its like, `invalid_id`, limits
  public abstract boolean put(String id, byte[] json);

  /// Inserts a document.
  ///
  /// @throws dev.pinfold.base.ProblemException `document_exists`
  public abstract void insert(String id, byte[] json);

  /// Deletes a document.
  ///
  /// @return whether there was one
  public abstract boolean delete(String id);

  /// Sets a part of a document. Creates missing objects on the way, but no array elements.
  /// Concurrent writes of other parts of the document do not wait for each other.
  ///
  /// @throws dev.pinfold.base.ProblemException `document_not_found`, `path_conflict`,
  ///     `element_not_found`, `invalid_path`
  public abstract void set(String id, Path path, byte[] json);

  /// Removes a part of a document.
  ///
  /// @return whether there was one
  public abstract boolean remove(String id, Path path);

  /// Inserts an element into an array. Concurrent writes of other elements are safe.
  ///
  /// @param position before the element at that position; the array's size or -1 for the end
  /// @return the new element's id, which it keeps
  public abstract int insertElement(String id, Path array, int position, byte[] json);

  /// The document as JSON, or null. Costs one look-up if the document is one record.
  public byte @Nullable [] get(String id) {
    ValueReader document = read(id);
    return document == null ? null : document.json();
  }

  /// The document as it is stored, or null.
  public abstract @Nullable ValueReader read(String id);

  /// A part of a document as JSON, or null. A path that no document has costs no look-up.
  public abstract byte @Nullable [] get(String id, Path path);

  /// Returns one page of a query's results, read from a snapshot.
  public Page find(Query query) {
    return find(query, Projection.ALL);
  }

  /// Returns one page of a query's results with a projection, read from a snapshot.
  public Page find(Query query, Projection projection) {
    try (ReadView view = view()) {
      return view.find(name(), query, projection);
    }
  }

  /// Returns the plan of a query.
  ///
  /// @param run whether to also execute the query and report actual row counts
  public Explanation explain(Query query, boolean run) {
    try (ReadView view = view();
        Rows rows = view.rows(name(), query)) {
      while (run && rows.next()) {
        rows.row();
      }
      return rows.explain();
    }
  }

  /// Deletes the documents that match a filter, several hundred per transaction. If the collection
  /// is empty afterwards, its schema is reset; its indexes are kept.
  ///
  /// @param progress receives the number of documents deleted so far
  /// @return the number of documents deleted
  public long deleteAll(Filter filter, LongConsumer progress) {
    long deleted = 0;
    try (ReadView view = view();
        Rows rows = view.rows(name(), new Query(filter, Sort.NONE, 0, null))) {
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
    afterDeleteAll();
    return deleted;
  }

  /// Resets the schema if [#deleteAll] has left the collection empty.
  protected void afterDeleteAll() {
    if (count() == 0) {
      emptied();
    }
  }

  /// Deletes those documents that still satisfy the filter.
  private int delete(List<String> ids, Filter filter) {
    if (ids.isEmpty()) {
      return 0;
    }
    Query query = new Query(new Filter.And(List.of(Filter.ids(ids), filter)), Sort.NONE, 0, null);
    return inTransaction(
        "delete",
        transaction -> {
          List<Document> found = transaction.findForUpdate(name(), query);
          found.forEach(document -> transaction.delete(name(), document.id()));
          return found.size();
        });
  }

  /// Drops the collection with its documents, indexes and schema.
  public abstract void drop();

  /// Gives the collection another name.
  ///
  /// @throws dev.pinfold.base.ProblemException `collection_exists`, `invalid_collection`
  public abstract void rename(String name);

  /// Inserts or replaces documents by those that were read from another database, in one
  /// transaction. They stay as they were, with the ids of their elements.
  public abstract void copy(Map<String, ValueReader> documents);

  /// Imports documents from a stream of lines.
  ///
  /// @param idPath the path of the id in a line; null for the member `_id`, or a generated id
  public Importer importer(@Nullable Path idPath) {
    return new Importer(destination(), idPath, new SecureRandom());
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
  public abstract void createIndex(
      String name, List<Path> paths, IndexOptions options, IndexRule rule, LongConsumer progress);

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
  public abstract boolean dropIndex(String name);

  /// The complete indexes.
  public abstract List<IndexDefinition> indexes();

  /// What one of them demands of the documents.
  public abstract IndexRule rule(IndexDefinition index);
}
