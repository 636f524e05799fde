package dev.pinfold.documents;

import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.JoinQuery;
import dev.pinfold.documents.query.JoinRows;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Rows;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The reads and writes of one transaction. A transaction sees its own writes, but no uncommitted
/// writes of others. Everything that it reads stays unchanged until it commits.
///
/// Use it from one thread, and only inside the transaction body that received it. The body may run
/// several times.
public abstract class DatabaseTransaction {

  protected DatabaseTransaction() {}

  /// Locks the paths that a query reads, in all documents that it may find.
  protected abstract void lockColumns(String collection, Query query);

  /// Locks whole documents.
  ///
  /// @param update whether for writing
  protected abstract void lockDocuments(String collection, Set<String> ids, boolean update);

  /// A collection as it sees it. Reading it takes no locks.
  protected abstract DocumentSource source(String collection);

  /// The sequence number of its commit, once it has returned; 0 if there was nothing to write, and
  /// on shards.
  public abstract long sequence();

  /// Returns an id for a new document that this transaction commits on the same shard as another
  /// document. Both then appear in one commit of the change feed.
  ///
  /// @param neighbor the id of the other document
  /// @param unique a unique string without braces, with which the id ends
  public String colocatedId(String neighbor, String unique) {
    return unique;
  }

  /// The document as JSON, or null.
  public byte @Nullable [] get(String collection, String id) {
    ValueReader document = read(collection, id);
    return document == null ? null : document.json();
  }

  /// The document as it is stored, or null.
  public abstract @Nullable ValueReader read(String collection, String id);

  /// A part of a document as JSON, or null.
  public abstract byte @Nullable [] get(String collection, String id, Path path);

  /// Inserts or replaces a document; see [Collection#put].
  public abstract boolean put(String collection, String id, byte[] json);

  /// Inserts or replaces a document that writes itself, without a JSON text.
  ///
  /// @return whether it was inserted
  public abstract boolean put(String collection, String id, DocumentBody body);

  /// Inserts a document; see [Collection#insert].
  public abstract void insert(String collection, String id, byte[] json);

  /// Deletes a document.
  ///
  /// @return whether there was one
  public abstract boolean delete(String collection, String id);

  /// Sets a part of a document; see [Collection#set].
  public abstract void set(String collection, String id, Path path, byte[] json);

  /// Removes a part of a document.
  ///
  /// @return whether there was one
  public abstract boolean remove(String collection, String id, Path path);

  /// Inserts an element into an array; see [Collection#insertElement].
  public abstract int insertElement(
      String collection, String id, Path array, int position, byte[] json);

  /// Adds to a counter when the transaction commits: exactly, and with the same durability. Takes
  /// no lock, so many transactions may add to one counter at the same time; see [Database#counter].
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_counter` if the name has not 1 to 255 bytes
  public abstract void add(String counter, long delta);

  /// Adds to the elements of a counter array, as [#add(String, long)] does. Its up to 64 counters
  /// share one record. Arrays have their own names, and need [Database#upgradeFormat].
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_counter`
  /// @throws UnsupportedOperationException on shards
  public void addToArray(String array, long[] deltas) {
    throw new UnsupportedOperationException("only an embedded database has counter arrays");
  }

  /// Locks a whole document for writing. That is cheaper than the locks for writing an indexed
  /// path, or for a read that is followed by a write.
  public void lockForUpdate(String collection, String id) {
    lockDocuments(collection, Set.of(id), true);
  }

  /// The results of a query. They stay unchanged until the commit, and so does the set of matching
  /// documents (no phantoms).
  public List<Document> find(String collection, Query query) {
    return find(collection, query, false);
  }

  /// The results of a query, locked for writing.
  public List<Document> findForUpdate(String collection, Query query) {
    return find(collection, query, true);
  }

  private List<Document> find(String collection, Query query, boolean update) {

    lockColumns(collection, query);
    Set<String> ids = new LinkedHashSet<>();
    try (Rows rows = new Rows(source(collection), query)) {
      while (rows.next()) {
        ids.add(rows.row().id());
      }
    }
    lockDocuments(collection, ids, update);
    List<Document> documents = new ArrayList<>();
    for (String id : ids) {
      byte[] json = get(collection, id);
      if (json != null) {
        documents.add(new Document(id, json));
      }
    }
    return documents;
  }

  /// A pair of joined documents.
  ///
  /// @param right null for a left document without a partner
  public record JoinedDocuments(Document left, @Nullable Document right) {}

  /// The results of a join. Both sides stay unchanged until the commit.
  ///
  /// @param update whether to lock the documents for writing
  public List<JoinedDocuments> join(String left, String right, JoinQuery query, boolean update) {

    lockColumns(left, new Query(joined(query.left(), query.leftPath()), NO_SORT, 0, null));
    lockColumns(right, new Query(joined(query.right(), query.rightPath()), NO_SORT, 0, null));
    Set<String> leftIds = new LinkedHashSet<>();
    Set<String> rightIds = new LinkedHashSet<>();
    List<Ids> pairs = new ArrayList<>();
    try (JoinRows rows = new JoinRows(source(left), source(right), query)) {
      while (rows.next()) {
        var partner = rows.pair().right();
        leftIds.add(rows.pair().left().id());
        if (partner != null) {
          rightIds.add(partner.id());
        }
        pairs.add(new Ids(rows.pair().left().id(), partner == null ? null : partner.id()));
      }
    }
    lockDocuments(left, leftIds, update);
    lockDocuments(right, rightIds, update);
    List<JoinedDocuments> joined = new ArrayList<>();
    for (Ids pair : pairs) {
      byte[] leftJson = get(left, pair.left());
      String partner = pair.right();
      byte[] rightJson = partner == null ? null : get(right, partner);
      if (leftJson != null) {
        joined.add(
            new JoinedDocuments(
                new Document(pair.left(), leftJson),
                partner == null || rightJson == null ? null : new Document(partner, rightJson)));
      }
    }
    return joined;
  }

  /// The ids of a pair.
  private record Ids(String left, @Nullable String right) {}

  private static final Sort NO_SORT = Sort.NONE;

  private static Filter joined(Filter filter, Path path) {
    return new Filter.And(List.of(filter, new Filter.Exists(path)));
  }
}
