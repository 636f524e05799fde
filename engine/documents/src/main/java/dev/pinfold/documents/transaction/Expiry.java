package dev.pinfold.documents.transaction;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// A background thread that deletes expired documents every few seconds, using the TTL indexes.
public final class Expiry implements AutoCloseable {

  private static final Duration EVERY = Duration.ofSeconds(5);
  private static final int AT_ONCE = 500;

  private final Engine engine;
  private final Clock clock;
  private final Predicate<String> scope;
  private final PeriodicTask task = PeriodicTask.every("document-expiry", EVERY, this::run);

  /// Begins with it.
  public Expiry(Engine engine, Clock clock) {
    this(engine, clock, _ -> true);
  }

  /// Starts a task that deletes only the documents whose ids are in a scope at the time.
  public Expiry(Engine engine, Clock clock, Predicate<String> scope) {
    this.scope = scope;
    this.engine = engine;
    this.clock = clock;
    task.start();
  }

  private void run() {
    try {
      for (CollectionState collection : engine.collections()) {
        for (IndexDefinition index : collection.readableIndexes()) {
          if (collection.rule(index).lifetime() != null) {
            end(collection, index, clock.instant());
          }
        }
      }
    } catch (OutOfMemoryError e) {
      // The next run can succeed, whereas an Error would stop the server.
      throw new IllegalStateException("not enough memory to delete expired documents", e);
    }
  }

  /// Deletes the documents that have ended by `now`.
  private void end(CollectionState collection, IndexDefinition index, Instant now) {
    byte[] last = IndexRule.endingAt(now);
    byte[] to = Keys.after(IndexEntry.startOf(index.id(), last));
    try (Store.View view = engine.store().view();
        RecordCursor ended = view.scan(Table.INDEXES, IndexEntry.start(index.id()), to)) {
      List<String> ids = new ArrayList<>();
      boolean more = true;
      while (more && !task.isStopped()) {
        more = ended.next();
        if (more) {
          String id = IndexEntry.documentId(ended.key(), index.fields());
          if (scope.test(id)) {
            ids.add(id);
          }
        }
        if (ids.size() == AT_ONCE || !more) {
          while (!ids.isEmpty()) {
            ids.subList(0, delete(collection, index, ids, last)).clear();
          }
        }
      }
    }
  }

  /// Deletes those of the first documents that are still expired, up to one batch of bytes.
  ///
  /// @return the number of documents examined
  private synchronized int delete(
      CollectionState collection, IndexDefinition index, List<String> ids, byte[] last) {
    List<LockRequest> requests = new ArrayList<>(ids.size());
    for (String id : ids) {
      requests.add(new LockRequest.WriteDocument(collection.id(), engine.idBytes(id)));
    }
    return engine.transact(
        "end documents",
        Durability.BUFFERED,
        requests,
        transaction -> {
          if (!collection.readableIndexes().contains(index)) {
            return ids.size();
          }
          int examined = 0;
          long bytes = 0;
          while (examined < ids.size() && bytes < MemoryPool.batchBytes()) {
            String id = ids.get(examined++);
            byte[] packed = transaction.get(collection, id);
            if (packed != null && scope.test(id)) {
              bytes += packed.length;
              List<byte[]> ends =
                  collection
                      .rule(index)
                      .entriesOf(
                          index, engine.documentKey(collection, id), packed, collection.schema());
              if (!ends.isEmpty() && Arrays.compareUnsigned(ends.getFirst(), last) <= 0) {
                transaction.delete(collection, id);
              }
            }
          }
          return examined;
        });
  }

  /// Waits for a deletion in progress, which may have begun before the scope became smaller.
  public synchronized void awaitDeletion() {}

  /// Stops the task and waits for a deletion in progress.
  @Override
  public void close() {
    task.finish();
  }
}
