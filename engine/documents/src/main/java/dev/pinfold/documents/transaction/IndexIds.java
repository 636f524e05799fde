package dev.pinfold.documents.transaction;

import dev.pinfold.documents.lock.rules.LockRequest;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Allocates index IDs. The keys of index entries do not name their collection, so an ID must be
/// unique in the whole database.
///
/// Safe for use by many threads.
final class IndexIds {
  private final Engine engine;
  private final AtomicInteger highest = new AtomicInteger();

  /// Held from an allocation until its commit, so the stored counter never decreases. Its holder
  /// already has all other locks that it needs, so it cannot be part of a deadlock.
  private final ReentrantLock counterLock = new ReentrantLock();

  IndexIds(Engine engine) {
    this.engine = engine;
  }

  /// Records an ID that is in use. Earlier releases could leave the stored counter below it.
  void reserve(int id) {
    highest.accumulateAndGet(id, Math::max);
  }

  /// Runs a transaction that locks a collection exclusively and may call [#allocate].
  void transact(CollectionState collection, String label, Consumer<Transaction> body) {
    try {
      engine.transact(
          label,
          Durability.SYNCED,
          List.of(new LockRequest.WriteCollection(collection.id())),
          transaction -> {
            body.accept(transaction);
            return Boolean.TRUE;
          });
    } finally {
      if (counterLock.isHeldByCurrentThread()) {
        counterLock.unlock();
      }
    }
  }

  /// Returns an unused ID. The transaction must be one of [#transact].
  @SuppressWarnings("LockNotBeforeTry") // The lock is released after the commit.
  int allocate(Transaction transaction) {
    if (!counterLock.isHeldByCurrentThread()) {
      counterLock.lock();
    }
    reserve(engine.catalog().nextIndex() - 1);
    int id = highest.incrementAndGet();
    engine.catalog().putNextIndex(transaction.writes(), id + 1);
    return id;
  }
}
