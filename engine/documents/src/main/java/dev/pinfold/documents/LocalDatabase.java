package dev.pinfold.documents;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.lock.LockTable;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.transaction.Check;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.Expiry;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// An embedded (in-process) database.
final class LocalDatabase extends Database {
  private final Engine engine;
  private final Durability durability;
  private final @Nullable Expiry expiry;

  LocalDatabase(Engine engine, Durability durability) {
    this(engine, durability, Clock.systemUTC());
  }

  LocalDatabase(Engine engine, Durability durability, Clock expiryClock) {
    super(durability);
    this.engine = engine;
    this.durability = durability;
    // On a shard, prepared transactions must have their locks again first.
    this.expiry = engine.follows() || engine.isShard() ? null : new Expiry(engine, expiryClock);
  }

  @Override
  protected Engine engine() {
    return engine;
  }

  @Override
  public Collection collection(String name) {
    return new LocalCollection(engine, engine.collection(name), durability);
  }

  @Override
  public List<String> collections() {
    return engine.collections().stream().map(CollectionState::name).toList();
  }

  @Override
  public long counter(String name) {
    return engine.counter(engine.store(), name);
  }

  @Override
  public ReadView readView() {
    return new LocalView(engine);
  }

  @Override
  public <T extends @Nullable Object> T transact(
      String label, Access access, Durability wanted, Function<DatabaseTransaction, T> body) {
    return engine.transact(
        label,
        wanted,
        Access.requests(engine, access.declared()),
        transaction -> body.apply(new LocalTransaction(engine, transaction)));
  }

  @Override
  public @Nullable Problem failure() {
    ProblemException failure = engine.store().failure();
    return failure == null ? null : failure.problem();
  }

  @Override
  public void sync() {
    engine.sync();
  }

  @Override
  public String identity() {
    return engine.identity();
  }

  @Override
  public int collectionNumber(String name) {
    CollectionState state = engine.find(name);
    return state == null ? -1 : state.id();
  }

  @Override
  public Check.Report check(boolean files, LongConsumer progress) {
    return new Check(engine, progress).run(files);
  }

  @Override
  public Map<String, Map<String, Long>> statistics() {
    Map<String, Map<String, Long>> all = new LinkedHashMap<>();
    Map<String, Long> commits = new LinkedHashMap<>();
    Engine.Figures figures = engine.figures();
    commits.put("last_sequence", engine.lastSequence());
    commits.put("commits", figures.commits());
    commits.put("restarts", figures.restarts());
    commits.put("syncs", figures.syncs());
    all.put("transactions", commits);
    LockTable.Figures locks = engine.locks().figures();
    Map<String, Long> waits = new LinkedHashMap<>();
    waits.put("waits", locks.waits());
    waits.put("wait_nanos", locks.waitNanos());
    waits.put("wounds", locks.wounds());
    waits.put("restarts", locks.restarts());
    waits.put("timeouts", locks.timeouts());
    all.put("locks", waits);
    all.put("blocks", engine.store().cacheFigures());
    for (Table table : Table.values()) {
      all.put(table.label(), engine.store().figures(table));
    }
    return all;
  }

  @Override
  public void close() {
    if (expiry != null) {
      expiry.close();
    }
    engine.close();
  }
}
