package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.WriteBatch;
import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.FilterSlots;
import dev.pinfold.documents.query.HashTags;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.QueryCodec;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.CounterShare;
import dev.pinfold.shards.map.Index;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.OutdatedNodes;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A transaction in a sharded cluster.
///
/// Not thread-safe.
final class ShardedTransaction extends DatabaseTransaction {
  /// The longest hash tag that [#colocatedId] copies.
  private static final int COLOCATED_CHARS_MAX = 128;

  private final Catalog catalog;
  private final Coordinator coordinator;

  /// The declared accesses and those made so far. The next attempt locks them all in order.
  private final Set<Access.Declared> accesses;

  /// Whether the transaction has only one operation.
  private final boolean single;

  private final Map<String, CollectionInfo> listings = new HashMap<>();
  private final Map<String, Long> deltas = new HashMap<>();

  /// Whether a write was applied on one shard and rejected by another.
  private boolean broken;

  private ShardedTransaction(
      Catalog catalog, Coordinator coordinator, Set<Access.Declared> accesses, boolean single) {
    this.catalog = catalog;
    this.coordinator = coordinator;
    this.accesses = accesses;
    this.single = single;
  }

  /// Runs a transaction, with retries, until it commits.
  ///
  /// @param single whether the body has one operation and cannot fail after it
  /// @throws ProblemException `transaction_restarted`, `shard_unavailable`, `outcome_unknown`, or
  ///     any that the body throws
  static <T extends @Nullable Object> T run(
      Catalog catalog,
      String label,
      List<Access.Declared> declared,
      boolean single,
      Function<? super ShardedTransaction, T> body) {
    catalog.requireWhole();
    Router router = catalog.router();
    long age = router.age();
    RetryBackoff backoff = router.backoff();
    Set<Access.Declared> accesses = new LinkedHashSet<>(declared);
    int triesMax = EngineOptions.DEFAULT.triesMax();
    for (int tries = 0; tries < triesMax; ) {
      Coordinator coordinator = new Coordinator(router, age, label);
      try (coordinator) {
        return new ShardedTransaction(catalog, coordinator, accesses, single && tries == 0)
            .attempt(body);
      } catch (RuntimeException e) {
        ProblemException failure = coordinator.failure();
        if (failure == null) {
          throw e;
        }
        if (RetryableErrors.isGivingWay(failure)) {
          RetryBackoff.pause(tries++);
        } else {
          backoff.after(failure);
        }
      }
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.BUSY,
                ErrorCodes.TRANSACTION_RESTARTED,
                "the transaction ("
                    + label
                    + ") was aborted "
                    + triesMax
                    + " times by conflicts with older transactions; retry it, or declare its accesses in advance")
            .with("tries", triesMax));
  }

  private <T extends @Nullable Object> T attempt(Function<? super ShardedTransaction, T> body) {
    if (!single) {
      acquire();
    }
    T result;
    try {
      result = body.apply(this);
    } catch (RuntimeException e) { // The failure may be due to stale data from a deposed leader.
      coordinator.confirm();
      throw e;
    }
    if (broken) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.TRANSACTION_BROKEN,
              "the transaction was rolled back because its body continued after a partly applied change failed; let the exception propagate"));
    }
    if (!deltas.isEmpty()) {
      ShardConnection any = coordinator.anyConnection();
      ask(
          List.of(
              any == null
                  ? coordinator.connection(catalog.slot(deltas.keySet().iterator().next()))
                  : any),
          _ -> new Operation.Add(deltas));
    }
    coordinator.commit();
    return result;
  }

  /// Acquires the locks for the known accesses, in shard order.
  private void acquire() {
    SortedMap<ShardConnection, List<Operation.Wanted>> plan =
        new TreeMap<>(Comparator.comparingInt(connection -> connection.route().shard()));
    for (Access.Declared each : accesses) {
      int collection = listing(each.collection()).number();
      switch (each) {
        case Access.ToPath to ->
            plan.computeIfAbsent(
                    coordinator.connection(catalog.map().slot(to.id())), _ -> new ArrayList<>())
                .add(
                    new Operation.Wanted(
                        collection, to.id(), to.path().toString(), to.writes(), null));
        case Access.ToMatches to -> {
          Operation.Wanted wanted =
              new Operation.Wanted(
                  collection,
                  "",
                  "",
                  false,
                  QueryCodec.encode(new Query(to.filter(), Sort.NONE, 0, null)));
          connections(to.filter())
              .forEach(
                  connection ->
                      plan.computeIfAbsent(connection, _ -> new ArrayList<>()).add(wanted));
        }
      }
    }
    plan.forEach(
        (connection, wanted) -> ask(List.of(connection), _ -> new Operation.Acquire(wanted, null)));
  }

  private List<ShardConnection> connections(Filter filter) {
    return coordinator.connections(FilterSlots.of(filter, catalog.map().hash()));
  }

  private CollectionInfo listing(String collection) {
    return listings.computeIfAbsent(collection, catalog::require);
  }

  private List<Reply.Done> ask(
      List<ShardConnection> connections, Function<ShardConnection, Operation> operation) {
    return coordinator.ask(
        connections,
        connection -> new Request.Do(operation.apply(connection), false),
        Reply.Done.class);
  }

  private Reply.Done on(String collection, String id, Path path, IntFunction<Operation> made) {
    coordinator.requireRunning();
    int slot = catalog.slot(id);
    CollectionInfo listing = listing(collection);
    Operation operation = made.apply(listing.number());
    accesses.add(new Access.ToPath(collection, id, path, operation.writes()));
    return write(listing, List.of(coordinator.connection(slot)), _ -> operation).getFirst();
  }

  /// Runs an operation, then checks on all shards any values that it adds to unique indexes.
  private List<Reply.Done> write(
      CollectionInfo listing,
      List<ShardConnection> connections,
      Function<ShardConnection, Operation> operation) {
    try {
      List<Reply.Done> done =
          single && connections.size() == 1
              ? List.of(
                  coordinator.alone(
                      connections.getFirst(), operation.apply(connections.getFirst())))
              : ask(connections, operation);
      List<UniqueValues.Given> given =
          done.stream().flatMap(each -> each.given().stream()).toList();
      if (!given.isEmpty()) {
        boolean was = broken;
        broken = true;
        ask(
            coordinator.connections(null),
            _ -> new Operation.RequireUnique(listing.number(), given));
        broken = was;
      }
      return done;
    } catch (ProblemException e) {
      throw Catalog.named(e, listing);
    }
  }

  /// Performs a batch as the whole transaction, in one round trip if that is possible.
  void writeAll(WriteBatch batch) {
    List<WriteBatch.Write> writes = batch.writes();
    if (accesses.isEmpty()) {
      writes.forEach(
          write ->
              accesses.add(new Access.ToPath(write.collection(), write.id(), write.path(), true)));
      List<ShardConnection> shards =
          coordinator.connections(
              writes.stream().map(write -> catalog.slot(write.id())).collect(Collectors.toSet()));
      if (shards.size() != 1 || writes.stream().anyMatch(this::mayNeedOtherShards)) {
        acquire();
      } else {
        commitAtOnce(shards.getFirst(), writes);
        return;
      }
    }
    batch.applyTo(this);
  }

  private boolean mayNeedOtherShards(WriteBatch.Write write) {
    return listing(write.collection()).indexes().stream().anyMatch(Index::unique);
  }

  private void commitAtOnce(ShardConnection shard, List<WriteBatch.Write> writes) {
    List<Operation.Wanted> wanted = new ArrayList<>();
    List<Operation> operations = new ArrayList<>();
    for (WriteBatch.Write write : writes) {
      int collection = listing(write.collection()).number();
      String path = write.path().toString();
      wanted.add(new Operation.Wanted(collection, write.id(), path, true, null));
      operations.add(
          switch (write) {
            case WriteBatch.Put put ->
                new Operation.Put(collection, put.id(), put.json(), put.insert());
            case WriteBatch.SetPart set ->
                new Operation.SetPart(collection, set.id(), path, set.json());
            case WriteBatch.Delete delete -> new Operation.Delete(collection, delete.id());
          });
    }
    try {
      if (!coordinator.alone(shard, new Operation.Acquire(wanted, operations)).committed()) {
        throw OutdatedNodes.rejection("of shard " + shard.route().shard());
      }
    } catch (ProblemException e) {
      ProblemException named = e;
      for (CollectionInfo listing : listings.values()) {
        named = Catalog.named(named, listing);
      }
      throw named;
    }
  }

  /// Writes documents in the portable encoding, and returns how many were new.
  long putAll(String collection, Map<String, byte[]> documents) {
    Map<ShardConnection, Map<String, byte[]>> parts = new LinkedHashMap<>();
    CollectionInfo listing = listing(collection);
    documents.forEach(
        (id, document) -> {
          parts
              .computeIfAbsent(coordinator.connection(catalog.slot(id)), _ -> new LinkedHashMap<>())
              .put(id, document);
          accesses.add(new Access.ToPath(collection, id, Path.ROOT, true));
        });
    return write(
            listing,
            List.copyOf(parts.keySet()),
            connection ->
                new Operation.PutAll(
                    listing.number(), Objects.requireNonNull(parts.get(connection))))
        .stream()
        .mapToLong(Reply.Done::number)
        .sum();
  }

  @Override
  public long sequence() {
    return 0;
  }

  /// Uses the neighbor's hash tag, or its id as one. If neither is possible, tries other tags until
  /// one falls into the shard's slots, which cannot change before the commit.
  @Override
  public String colocatedId(String neighbor, String unique) {
    Slots slots = coordinator.connection(catalog.slot(neighbor)).route().slots();
    String id = Objects.requireNonNullElse(HashTags.of(neighbor), "{" + neighbor + "}") + unique;
    for (int n = 0;
        id.length() > COLOCATED_CHARS_MAX + unique.length() || !slots.has(catalog.slot(id));
        n++) {
      id = n + "-" + unique;
    }
    return id;
  }

  @Override
  public @Nullable ValueReader read(String collection, String id) {
    byte[] document =
        on(collection, id, Path.ROOT, number -> new Operation.Fetch(number, id, null)).value();
    return document == null ? null : Portable.reader(document);
  }

  @Override
  public byte @Nullable [] get(String collection, String id, Path path) {
    return on(collection, id, path, number -> new Operation.Fetch(number, id, path.toString()))
        .value();
  }

  @Override
  public boolean put(String collection, String id, byte[] json) {
    return on(collection, id, Path.ROOT, number -> new Operation.Put(number, id, json, false))
            .number()
        == 1;
  }

  @Override
  public boolean put(String collection, String id, DocumentBody body) {
    return putAll(collection, Map.of(id, Portable.of(body, EngineOptions.DEFAULT.values()))) == 1;
  }

  @Override
  public void insert(String collection, String id, byte[] json) {
    on(collection, id, Path.ROOT, number -> new Operation.Put(number, id, json, true));
  }

  @Override
  public boolean delete(String collection, String id) {
    return on(collection, id, Path.ROOT, number -> new Operation.Delete(number, id)).number() == 1;
  }

  @Override
  public void set(String collection, String id, Path path, byte[] json) {
    on(collection, id, path, number -> new Operation.SetPart(number, id, path.toString(), json));
  }

  @Override
  public boolean remove(String collection, String id, Path path) {
    return on(collection, id, path, number -> new Operation.RemovePart(number, id, path.toString()))
            .number()
        == 1;
  }

  @Override
  public int insertElement(String collection, String id, Path array, int position, byte[] json) {
    return (int)
        on(
                collection,
                id,
                array,
                number -> new Operation.InsertElement(number, id, array.toString(), position, json))
            .number();
  }

  @Override
  public void add(String counter, long delta) {
    coordinator.requireRunning();
    CounterShare.prefix(counter);
    deltas.merge(counter, delta, Long::sum);
  }

  @Override
  protected void lockColumns(String collection, Query query) {
    coordinator.requireRunning();
    Operation lock =
        new Operation.LockColumns(listing(collection).number(), QueryCodec.encode(query));
    accesses.add(new Access.ToMatches(collection, query.filter()));
    ask(connections(query.filter()), _ -> lock);
  }

  @Override
  protected void lockDocuments(String collection, Set<String> ids, boolean update) {
    Map<ShardConnection, List<String>> parts = new LinkedHashMap<>();
    for (String id : ids) {
      parts
          .computeIfAbsent(coordinator.connection(catalog.slot(id)), _ -> new ArrayList<>())
          .add(id);
      accesses.add(new Access.ToPath(collection, id, Path.ROOT, update));
    }
    ask(
        List.copyOf(parts.keySet()),
        connection ->
            new Operation.LockDocuments(
                listing(collection).number(),
                Objects.requireNonNull(parts.get(connection)),
                update));
  }

  @Override
  protected DocumentSource source(String collection) {
    return new ShardedSource(catalog, coordinator, collection, listing(collection), true);
  }
}
