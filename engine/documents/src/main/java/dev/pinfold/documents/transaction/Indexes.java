package dev.pinfold.documents.transaction;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Online creation and removal of indexes.
///
/// Creation takes two short exclusive locks on the collection: one announces the index to all
/// writers, one to all readers. In between, small transactions lock batches of documents and insert
/// their entries, while concurrent writers maintain their own. Inserting an entry twice is
/// harmless, so an interrupted build can be resumed at any point.
public final class Indexes {

  private static final int BATCH = 128;

  private final Engine engine;

  public Indexes(Engine engine) {
    this.engine = engine;
  }

  /// Creates an index, or resumes an interrupted build of the same one.
  ///
  /// @param wanted its definition, whose id counts on a shard only
  /// @param progress receives the number of documents done
  /// @throws ProblemException `index_exists`, `duplicate_value`, and whatever computing entries
  ///     throws: the index is dropped then
  public IndexDefinition create(
      CollectionState collection, IndexDefinition wanted, IndexRule rule, LongConsumer progress) {
    rule.check(wanted);
    IndexDefinition index = announce(collection, wanted, rule);
    try {
      build(collection, index, progress);
    } catch (ProblemException e) {
      if (e.problem().kind() == Problem.Kind.INVALID
          || e.problem().kind() == Problem.Kind.LIMIT
          || UniqueValues.isDuplicate(e)) {
        drop(collection, index.name());
      }
      throw e;
    }
    exclusively(
        collection,
        "complete index " + index.name(),
        transaction -> {
          put(transaction, collection, new Catalog.StoredIndex(true, index, rule));
          List<IndexDefinition> readable = new ArrayList<>(collection.readableIndexes());
          readable.add(index);
          collection.indexes(collection.maintainedIndexes(), readable);
        });
    return index;
  }

  private void put(Transaction transaction, CollectionState collection, Catalog.StoredIndex index) {
    engine.catalog().putIndex(transaction.writes(), collection.id(), index);
  }

  private IndexDefinition announce(
      CollectionState collection, IndexDefinition wanted, IndexRule rule) {
    String name = wanted.name();
    IndexDefinition[] made = new IndexDefinition[1];
    exclusively(
        collection,
        "create index " + name,
        transaction -> {
          IndexDefinition existing = find(collection.maintainedIndexes(), name);
          if (existing != null) {
            if (find(collection.readableIndexes(), name) != null
                || !existing.equals(wanted.withId(existing.id()))
                || !collection.rule(existing).equals(rule)) {
              throw new ProblemException(
                  Problem.of(
                          Problem.Kind.CONFLICT,
                          "index_exists",
                          "collection " + collection.name() + " already has an index named " + name)
                      .with("index", name));
            }
            made[0] = existing;
            return;
          }
          int id = engine.isShard() ? wanted.id() : engine.catalog().nextIndex();
          IndexDefinition index = wanted.withId(id);
          engine.catalog().putNextIndex(transaction.writes(), id + 1);
          put(transaction, collection, new Catalog.StoredIndex(false, index, rule));
          collection.rule(index, rule);
          List<IndexDefinition> maintained = new ArrayList<>(collection.maintainedIndexes());
          maintained.add(index);
          collection.indexes(maintained, collection.readableIndexes());
          made[0] = index;
        });
    return made[0];
  }

  private void build(CollectionState collection, IndexDefinition index, LongConsumer progress) {
    byte[] start = Keys.collectionStart(collection.id());
    long done = 0;
    try (Store.View view = engine.store().view();
        RecordCursor cursor = view.scan(start, Keys.after(start))) {
      List<String> ids = new ArrayList<>(BATCH);
      boolean more = true;
      while (more) {
        more = cursor.next();
        if (more) {
          byte[] key = cursor.key();
          ids.add(Keys.id(key));
          cursor.seek(Keys.afterDocument(Arrays.copyOf(key, Keys.documentEnd(key))));
        }
        if (ids.size() == BATCH || (!more && !ids.isEmpty())) {
          put(collection, index, ids);
          done += ids.size();
          progress.accept(done);
          ids.clear();
        }
      }
    }
    engine.sync();
  }

  private void put(CollectionState collection, IndexDefinition index, List<String> ids) {
    List<LockRequest> requests = new ArrayList<>();
    for (String id : ids) {
      requests.add(new LockRequest.ReadPath(collection.id(), engine.idBytes(id), List.of()));
    }
    engine.transact(
        "build index " + index.name(),
        Durability.BUFFERED,
        requests,
        transaction -> {
          for (String id : ids) {
            transaction.indexAgain(collection, index, id);
          }
          return Boolean.TRUE;
        });
  }

  /// Drops an index.
  ///
  /// @return whether there was one
  public boolean drop(CollectionState collection, String name) {
    boolean[] dropped = new boolean[1];
    exclusively(
        collection,
        "drop index " + name,
        transaction -> {
          IndexDefinition index = find(collection.maintainedIndexes(), name);
          dropped[0] = index != null;
          if (index == null) {
            return;
          }
          engine.catalog().deleteIndex(transaction.writes(), collection.id(), index.id());
          transaction
              .writes()
              .deleteRange(Table.INDEXES, IndexEntry.start(index.id()), IndexEntry.end(index.id()));
          List<IndexDefinition> maintained = new ArrayList<>(collection.maintainedIndexes());
          maintained.remove(index);
          List<IndexDefinition> readable = new ArrayList<>(collection.readableIndexes());
          readable.remove(index);
          collection.indexes(maintained, readable);
        });
    return dropped[0];
  }

  private void exclusively(CollectionState collection, String label, Consumer<Transaction> body) {
    engine.transact(
        label,
        Durability.SYNCED,
        List.of(new LockRequest.WriteCollection(collection.id())),
        transaction -> {
          transaction.touch(collection);
          body.accept(transaction);
          return Boolean.TRUE;
        });
  }

  private static @Nullable IndexDefinition find(List<IndexDefinition> indexes, String name) {
    for (IndexDefinition index : indexes) {
      if (index.name().equals(name)) {
        return index;
      }
    }
    return null;
  }
}
