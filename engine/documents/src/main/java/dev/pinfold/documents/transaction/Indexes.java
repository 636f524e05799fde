package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.storage.DocumentLayout;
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
/// harmless, so an interrupted build can be resumed at any point. Until the first commit of another
/// writer, each batch takes a shared lock on the collection instead of locking its documents.
public final class Indexes {

  private static final int BATCH = 128;

  /// The limits of a batch under a lock on the collection.
  private static final int RANGE_DOCUMENTS = 1_024;

  private static final int RANGE_BYTES = 256 << 10;

  /// The key at which a build continues, and the number of documents before it.
  private record Progress(byte[] next, long documents) {}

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
    if (wanted.isComputed() && !engine.isShard()) {
      // Some releases with format 4 do not maintain such an index.
      engine.upgradeFormat();
    }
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
                          ErrorCodes.INDEX_EXISTS,
                          "collection " + collection.name() + " already has an index named " + name)
                      .with("index", name));
            }
            made[0] = existing;
            return;
          }
          int id = engine.isShard() ? wanted.id() : engine.indexIds().allocate(transaction);
          IndexDefinition index = wanted.withId(id);
          if (engine.isShard()) {
            engine.catalog().putNextIndex(transaction.writes(), id + 1);
          }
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
    byte[] end = Keys.after(Keys.collectionStart(collection.id()));
    Progress made = new Progress(Keys.collectionStart(collection.id()), 0);
    // Each batch is one commit, so a further one shows that the database is in use.
    for (long own = engine.lastSequence();
        !Arrays.equals(made.next(), end) && engine.lastSequence() <= own;
        own++) {
      made = putRange(collection, index, made, end);
      progress.accept(made.documents());
    }
    long done = made.documents();
    try (Store.View view = engine.store().view();
        RecordCursor cursor = view.scan(made.next(), end)) {
      List<String> ids = new ArrayList<>(BATCH);
      boolean more = true;
      while (more) {
        more = cursor.next();
        if (more) {
          byte[] key = cursor.key();
          int length = Keys.documentEnd(key);
          if (length == key.length) {
            ids.add(Keys.id(key));
          } else {
            // A seek costs more than a step, so only the parts of a large document are skipped.
            cursor.seek(Keys.afterDocument(Arrays.copyOf(key, length)));
          }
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

  /// Inserts the entries of the next documents under one lock on the collection, which is much
  /// faster than locking and reading each, but makes writers wait.
  private Progress putRange(
      CollectionState collection, IndexDefinition index, Progress before, byte[] end) {
    return engine.transact(
        "build index " + index.name(),
        Durability.BUFFERED,
        List.of(new LockRequest.ReadCollection(collection.id())),
        transaction -> {
          long done = before.documents();
          try (Store.View view = engine.store().view();
              RecordCursor cursor = view.scan(before.next(), end)) {
            for (long bytes = 0; cursor.next(); done++) {
              byte[] key = cursor.key();
              if (bytes >= RANGE_BYTES || done - before.documents() == RANGE_DOCUMENTS) {
                return new Progress(key, done);
              }
              byte[] first = cursor.value();
              byte[] packed = DocumentLayout.whole(view, key, first);
              transaction.indexAgain(collection, index, key, packed);
              bytes += packed.length;
              if (DocumentLayout.isSpread(first)) {
                cursor.seek(Keys.afterDocument(key));
              }
            }
          }
          return new Progress(end, done);
        });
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
    engine
        .indexIds()
        .transact(
            collection,
            label,
            transaction -> {
              transaction.touch(collection);
              body.accept(transaction);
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
