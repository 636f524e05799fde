package dev.pinfold.documents.transaction;

import dev.pinfold.documents.lock.LockOwner;
import dev.pinfold.documents.lock.rules.LockPlan;
import dev.pinfold.documents.lock.rules.LockRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/// One attempt of a transaction that a remote caller drives step by step, such as a shard's part of
/// a cross-shard transaction. On [Restart], the caller closes it and starts another with the same
/// age.
///
/// Not thread-safe, except for [#wound].
public final class HeldTransaction implements AutoCloseable {
  private final Engine engine;
  private final LockOwner owner;
  private final Transaction transaction;

  /// @param age its timestamp among those of all shards
  public HeldTransaction(Engine engine, long age, String label) {
    this.engine = engine;
    this.owner = new LockOwner(age, label);
    this.transaction = new Transaction(engine, owner, Durability.SYNCED);
  }

  public Transaction transaction() {
    return transaction;
  }

  public LockOwner owner() {
    return owner;
  }

  /// Acquires a plan, before anything else.
  public void acquire(List<LockRequest> requests) {
    engine.locks().acquire(owner, LockPlan.of(requests));
    transaction.begin(requests);
  }

  /// Ends its wait for a lock, and refuses further ones, unless it is prepared.
  public void wound() {
    owner.wound();
  }

  /// See [UniqueValues#takeGiven].
  public List<UniqueValues.Given> takeGiven() {
    return transaction.unique().takeGiven();
  }

  /// Locks values of a unique index, which need not be here yet: it is not built meanwhile.
  ///
  /// @param counts whether a document in a slot does
  /// @throws dev.pinfold.base.ProblemException `duplicate_value`
  public void requireUnique(
      CollectionState collection, UniqueValues.Given given, IntPredicate counts) {
    transaction
        .locks()
        .lock(LockPlan.of(new LockRequest.ReadPath(collection.id(), new byte[0], List.of())));
    transaction.unique().require(given, transaction.indexWrites(), counts);
  }

  /// Promises to commit, and makes that durable by another transaction, which also writes the
  /// schema nodes that this one needs.
  ///
  /// @throws dev.pinfold.base.ProblemException what a commit would
  public void prepare(Consumer<Transaction> record) {
    transaction.verify();
    owner.prepare();
    engine.transact(
        "prepare",
        Durability.SYNCED,
        List.of(),
        other -> {
          transaction.written().forEach(other::touch);
          record.accept(other);
          return Boolean.TRUE;
        });
  }

  /// Commits, and releases its locks.
  ///
  /// @return whether anything was written
  public boolean commit() {
    transaction.commit();
    close();
    engine.layOutGrown(transaction, Durability.SYNCED);
    return transaction.sequence() != 0;
  }

  @Override
  public void close() {
    engine.locks().releaseAll(owner);
    transaction.locks().end();
  }
}
