package dev.pinfold.documents.transaction;

import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.WriteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Drops, empties and renames collections under an exclusive lock.
public final class Collections {

  private final Engine engine;

  public Collections(Engine engine) {
    this.engine = engine;
  }

  /// Drops a collection with its documents, indexes and schema.
  public void drop(CollectionState collection) {
    exclusively(
        collection,
        "drop collection",
        transaction -> {
          delete(collection, transaction.writes());
          collection.drop();
          engine.replace(collection, null);
        });
  }

  /// Resets the schema of an empty collection and keeps its indexes.
  public void renewIfEmpty(CollectionState collection) {
    exclusively(
        collection,
        "empty collection",
        transaction -> {
          if (collection.count() > 0) {
            return;
          }
          CollectionState empty = engine.emptyLike(collection);
          List<IndexDefinition> indexes = new ArrayList<>();
          for (IndexDefinition index : collection.readableIndexes()) {
            IndexDefinition same = index.withId(engine.indexIds().allocate(transaction));
            indexes.add(same);
            IndexRule rule = collection.rule(index);
            empty.rule(same, rule);
            engine
                .catalog()
                .putIndex(
                    transaction.writes(), empty.id(), new Catalog.StoredIndex(true, same, rule));
          }
          empty.indexes(indexes, indexes);
          transaction.touch(empty);
          delete(collection, transaction.writes());
          collection.drop();
          engine.replace(collection, empty);
        });
  }

  private void delete(CollectionState collection, WriteBuffer writes) {
    byte[] start = Keys.collectionStart(collection.id());
    writes.deleteRange(Table.DOCUMENTS, start, Keys.after(start));
    for (IndexDefinition index : collection.maintainedIndexes()) {
      writes.deleteRange(Table.INDEXES, IndexEntry.start(index.id()), IndexEntry.end(index.id()));
    }
    engine.catalog().dropCollection(writes, collection.id());
  }

  /// Gives a collection another name.
  ///
  /// @throws dev.pinfold.base.ProblemException `collection_exists`, `invalid_collection`
  public void rename(CollectionState collection, String name) {
    exclusively(
        collection,
        "rename collection",
        transaction -> {
          engine.rename(collection, name);
          engine.catalog().putCollection(transaction.writes(), collection);
        });
  }

  private void exclusively(CollectionState collection, String label, Consumer<Transaction> body) {
    engine.indexIds().transact(collection, label, body);
  }
}
