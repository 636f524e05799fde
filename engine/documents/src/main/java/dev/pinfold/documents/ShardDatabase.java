package dev.pinfold.documents;

import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.HeldTransaction;
import java.util.List;
import java.util.Set;

/// A database as one shard of a larger one uses it: by ranges of slots, and with transactions that
/// others decide.
///
/// Safe for use by many threads.
public final class ShardDatabase {
  private final Engine engine;

  public ShardDatabase(Database database) {
    this.engine = database.engine();
  }

  public Engine engine() {
    return engine;
  }

  /// Takes a moment.
  public View view() {
    return new View(engine);
  }

  /// Begins its part in a transaction.
  public Participant begin(long age, String label) {
    return new Participant(engine, new HeldTransaction(engine, age, label));
  }

  /// A moment of the shard.
  public static final class View extends LocalView {
    private View(Engine engine) {
      super(engine);
    }

    /// A collection, as far as it lies in a range of slots.
    public DocumentSource source(String collection, int fromSlot, int toSlot) {
      return source(collection).within(fromSlot, toSlot);
    }
  }

  /// The shard's part in a transaction.
  public static final class Participant extends LocalTransaction {
    private final Engine engine;
    private final HeldTransaction held;

    private Participant(Engine engine, HeldTransaction held) {
      super(engine, held.transaction());
      this.engine = engine;
      this.held = held;
    }

    public HeldTransaction held() {
      return held;
    }

    /// Acquires the locks of accesses, before anything else.
    public void acquire(List<Access.Declared> declared) {
      held.acquire(Access.requests(engine, declared));
    }

    @Override
    public void lockColumns(String collection, Query query) {
      super.lockColumns(collection, query);
    }

    @Override
    public void lockDocuments(String collection, Set<String> ids, boolean update) {
      super.lockDocuments(collection, ids, update);
    }

    /// A collection, as far as it lies in a range of slots.
    public DocumentSource source(String collection, int fromSlot, int toSlot) {
      return source(collection).within(fromSlot, toSlot);
    }
  }
}
