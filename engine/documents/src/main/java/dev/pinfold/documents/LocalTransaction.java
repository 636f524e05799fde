package dev.pinfold.documents;

import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.Part;
import dev.pinfold.documents.transaction.Transaction;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.JsonWriter;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A transaction of an embedded (in-process) database.
class LocalTransaction extends DatabaseTransaction {
  private final Engine engine;
  private final Transaction transaction;

  LocalTransaction(Engine engine, Transaction transaction) {
    this.engine = engine;
    this.transaction = transaction;
  }

  @Override
  public long sequence() {
    return transaction.sequence();
  }

  @Override
  public @Nullable ValueReader read(String collection, String id) {
    CollectionState state = collection(collection);
    byte[] packed = transaction.get(state, id);
    return packed == null ? null : new ValueReader(packed, state.schema());
  }

  @Override
  public byte @Nullable [] get(String collection, String id, Path path) {
    CollectionState state = collection(collection);
    Part part = transaction.get(state, id, path);
    return part == null ? null : JsonWriter.toJson(part.packed(), 0, part.node(), state.schema());
  }

  @Override
  public boolean put(String collection, String id, byte[] json) {
    return transaction.put(collection(collection), id, json);
  }

  @Override
  public boolean put(String collection, String id, DocumentBody body) {
    return transaction.put(collection(collection), id, body);
  }

  @Override
  public void insert(String collection, String id, byte[] json) {
    transaction.insert(collection(collection), id, json);
  }

  @Override
  public boolean delete(String collection, String id) {
    return transaction.delete(collection(collection), id);
  }

  @Override
  public void set(String collection, String id, Path path, byte[] json) {
    transaction.set(collection(collection), id, path, json);
  }

  @Override
  public boolean remove(String collection, String id, Path path) {
    return transaction.remove(collection(collection), id, path);
  }

  @Override
  public int insertElement(String collection, String id, Path array, int position, byte[] json) {
    return transaction.insertElement(collection(collection), id, array, position, json);
  }

  @Override
  public void add(String counter, long delta) {
    transaction.add(counter, delta);
  }

  @Override
  public void addToArray(String array, long[] deltas) {
    transaction.add(array, deltas);
  }

  @Override
  public void lockForUpdate(String collection, String id) {
    transaction.lockForUpdate(collection(collection), id);
  }

  private CollectionState collection(String name) {
    return engine.collection(name);
  }

  @Override
  protected void lockColumns(String collection, Query query) {
    CollectionState state = collection(collection);
    List<LockRequest> columns = columns(state, query);
    while (true) {
      transaction.lock(columns);
      // An array that appeared during the wait is locked as a whole.
      List<LockRequest> now = columns(state, query);
      if (now.equals(columns)) {
        return;
      }
      columns = now;
    }
  }

  private static List<LockRequest> columns(CollectionState state, Query query) {
    List<LockRequest> columns = new ArrayList<>(Access.columns(state, query.filter()));
    query
        .sort()
        .fields()
        .forEach(field -> columns.addAll(Access.columns(state, new Filter.Exists(field.path()))));
    return columns;
  }

  @Override
  protected void lockDocuments(String collection, Set<String> ids, boolean update) {
    CollectionState state = collection(collection);
    List<LockRequest> documents = new ArrayList<>();
    for (String id : ids) {
      byte[] utf8 = id.getBytes(StandardCharsets.UTF_8);
      documents.add(
          update
              ? new LockRequest.WriteDocument(state.id(), utf8)
              : new LockRequest.ReadPath(state.id(), utf8, List.of()));
    }
    if (!documents.isEmpty()) {
      transaction.lock(documents);
    }
  }

  @Override
  protected CollectionSource source(String collection) {
    CollectionState state = collection(collection);
    return new CollectionSource(
        engine,
        state,
        transaction.records(),
        transaction::indexEntries,
        state.readableIndexes(),
        true);
  }
}
