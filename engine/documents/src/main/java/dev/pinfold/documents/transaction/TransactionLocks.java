package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.lock.LockOwner;
import dev.pinfold.documents.lock.LockTable;
import dev.pinfold.documents.lock.rules.LockPlan;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The locks that one transaction attempt acquires on demand. The code that runs the transaction
/// releases them after the commit (strict two-phase locking).
///
/// An attempt that loses a lock to an older transaction ends with [Restart]. Not safe for use by
/// several threads.
final class TransactionLocks {

  private final Engine engine;
  private final LockOwner owner;

  /// Documents that are locked exclusively, as a whole.
  private final KeyMap<Boolean> held = new KeyMap<>();

  private final List<LockPlan> needed = new ArrayList<>(4);
  private boolean ended;
  private boolean mustRestart;

  TransactionLocks(Engine engine, LockOwner owner) {
    this.engine = engine;
    this.owner = owner;
  }

  /// Registers the locks that the attempt begins with.
  ///
  /// @return the keys of the documents that it holds exclusively
  List<byte[]> holds(Collection<? extends LockRequest> requests) {
    List<byte[]> keys = new ArrayList<>(requests.size());
    for (LockRequest request : requests) {
      if (request instanceof LockRequest.WriteDocument(int collection, byte[] id)) {
        keys.add(engine.documentKey(collection, id));
        held.put(keys.getLast(), Boolean.TRUE);
      }
    }
    return keys;
  }

  /// The locks that this attempt turned out to need, to be planned for the next.
  LockPlan needed() {
    LockPlan all = LockPlan.EMPTY;
    for (LockPlan plan : needed) {
      all = all.with(plan);
    }
    return all;
  }

  void end() {
    ended = true;
  }

  /// Refuses what comes after the transaction, or after a restart that the body has caught.
  ///
  /// @throws ProblemException `transaction_ended`
  void checkRunning() {
    if (ended) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.TRANSACTION_ENDED,
              "the transaction has ended; use it only inside its transaction body"));
    }
    if (mustRestart) {
      throw new Restart();
    }
  }

  /// Acquires locks, except those that are held.
  void lock(LockPlan need) {
    checkRunning();
    if (LockTable.covers(owner, need)) {
      return;
    }
    needed.add(need);
    for (LockPlan.Lock lock : need.locks()) {
      if (engine.locks().lock(owner, lock.granule(), lock.mode()) == LockTable.Outcome.RESTART) {
        mustRestart = true;
        throw new Restart();
      }
    }
  }

  /// Locks a whole document for reading. One that is held exclusively costs no look at the lock
  /// table.
  void readDocument(CollectionState collection, byte[] id, byte[] key) {
    checkRunning();
    if (held.get(key) == null) {
      lock(LockPlan.of(new LockRequest.ReadPath(collection.id(), id, List.of())));
    }
  }

  /// Returns whether a whole document is locked for writing.
  boolean holdsDocument(byte[] key) {
    checkRunning();
    return held.get(key) != null;
  }

  /// Locks a whole document for writing.
  void writeDocument(CollectionState collection, byte[] id, byte[] key) {
    checkRunning();
    if (held.get(key) == null) {
      lock(LockPlan.of(new LockRequest.WriteDocument(collection.id(), id)));
      held.put(key, Boolean.TRUE);
    }
  }

  /// Locks a part of a document for writing, and for reading whatever else the entries of its
  /// indexes depend on.
  ///
  /// @param path the part
  /// @param lockPath what is locked: the part, or what it is in
  /// @return the indexes with entries that depend on the part
  List<IndexDefinition> writePart(
      CollectionState collection, byte[] id, Path path, LockPath lockPath) {
    while (true) {
      List<IndexDefinition> maintained = collection.maintainedIndexes();
      List<IndexDefinition> touched = IndexPaths.touched(maintained, path);
      lock(plan(collection, id, lockPath, touched));
      // Indexes are created and dropped under an exclusive lock on the collection, so from now on
      // they are stable.
      if (maintained.equals(collection.maintainedIndexes())) {
        return touched;
      }
    }
  }

  private static LockPlan plan(
      CollectionState collection, byte[] id, LockPath path, List<IndexDefinition> touched) {
    LockRequest write =
        path.steps().isEmpty()
            ? new LockRequest.WriteDocument(collection.id(), id)
            : new LockRequest.WritePath(collection.id(), id, path.steps());
    if (touched.isEmpty()) {
      return LockPlan.of(write);
    }
    List<LockRequest> requests = new ArrayList<>();
    requests.add(write);
    for (Path sibling : IndexPaths.readBy(touched, collection.schema())) {
      requests.add(new LockRequest.ReadPath(collection.id(), id, LockPath.of(sibling).steps()));
    }
    return LockPlan.of(requests);
  }
}
