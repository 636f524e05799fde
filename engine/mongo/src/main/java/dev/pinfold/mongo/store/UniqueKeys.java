package dev.pinfold.mongo.store;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.mongo.values.MemoryBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonDocument;

/// Checks each write of a transaction against the unique indexes, as MongoDB does. The engine
/// checks them again at the commit, against concurrent writes.
///
/// Not thread-safe.
final class UniqueKeys {
  private record Entry(int index, List<String> values) {}

  private final Store store;
  private final Snapshot snapshot;
  private final MemoryBudget memory;

  /// The entries of the documents that the transaction has written, with the documents' keys.
  private final Map<Entry, String> written = new HashMap<>();

  UniqueKeys(Store store, Snapshot snapshot, MemoryBudget memory) {
    this.store = store;
    this.snapshot = snapshot;
    this.memory = memory;
  }

  /// Records a write, and fails if it duplicates a key.
  ///
  /// @param own the keys of the documents that the transaction has written in the collection
  void write(Namespace namespace, String key, Change change, Set<String> own) {
    Collection collection = store.catalog().require(namespace);
    for (IndexDefinition index : collection.indexes()) {
      ComputedIndex computed = ComputedIndex.of(index);
      if (computed == null || !collection.rule(index).unique()) {
        continue;
      }
      KeyPattern pattern = KeyPattern.of(computed);
      BsonDocument before = change.before();
      BsonDocument after = change.after();
      if (before != null) {
        for (List<String> values : pattern.entries(before)) {
          if (written.remove(new Entry(index.id(), values), key)) {
            memory.release(sizeOf(values));
          }
        }
      }
      if (after != null) {
        for (List<String> values : pattern.entries(after)) {
          memory.reserve(sizeOf(values));
          if (written.putIfAbsent(new Entry(index.id(), values), key) != null
              || !own.containsAll(snapshot.holders(namespace, index.name(), values))) {
            throw store.indexes().duplicate(namespace, index.name(), after);
          }
        }
      }
    }
  }

  private static long sizeOf(List<String> values) {
    return values.stream()
        .mapToLong(value -> 2L * (MemoryBudget.FIELD_BYTES + value.length()))
        .sum();
  }
}
