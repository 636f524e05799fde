package dev.pinfold.documents;

import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.HeldTransaction;
import java.util.List;
import java.util.Set;

/// The interface that a shard uses on its local database: access by slot range, and transactions
/// whose outcome a coordinator decides.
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

  /// A snapshot of the shard.
  public static final class View extends LocalView {
    private View(Engine engine) {
      super(engine);
    }

    /// Returns the documents of a collection in a range of slots.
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

    /// Returns the documents of a collection in a range of slots.
    public DocumentSource source(String collection, int fromSlot, int toSlot) {
      return source(collection).within(fromSlot, toSlot);
    }
  }
}
