package dev.pinfold.shards.router;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.FilterSlots;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.QueryCodec;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.shards.map.CounterShare;
import dev.pinfold.shards.map.Listing;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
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
import org.jspecify.annotations.Nullable;

/// The reads and writes of a transaction on shards. For one thread.
final class ShardedTransaction extends DatabaseTransaction {
  private final Catalog catalog;
  private final Coordinator coordinator;

  /// What it has declared, and what it has touched: the next attempt waits for all that in order.
  private final Set<Access.Declared> accesses;

  /// Whether its first operation is its only one.
  private final boolean single;

  private final Map<String, Listing> listings = new HashMap<>();
  private final Map<String, Long> deltas = new HashMap<>();

  /// Whether a write was made, and refused by another shard.
  private boolean broken;

  private ShardedTransaction(
      Catalog catalog, Coordinator coordinator, Set<Access.Declared> accesses, boolean single) {
    this.catalog = catalog;
    this.coordinator = coordinator;
    this.accesses = accesses;
    this.single = single;
  }

  /// Runs a transaction to its commit.
  ///
  /// @param single whether the body has one operation, and nothing behind it can fail
  /// @throws ProblemException `transaction_restarted`, `shard_unavailable`, `outcome_unknown`, and
  /// what the body throws
  static <T extends @Nullable Object> T run(
      Catalog catalog,
      String label,
      List<Access.Declared> declared,
      boolean single,
      Function<? super ShardedTransaction, T> body) {
    Router router = catalog.router();
    long age = router.age();
    Patience patience = router.patience();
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
        if (Refusals.isGivingWay(failure)) {
          Patience.pause(tries++);
        } else {
          patience.after(failure);
        }
      }
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.BUSY,
                "transaction_restarted",
                "the transaction ("
                    + label
                    + ") was begun "
                    + triesMax
                    + " times and each time gave way to an older one; try again, or declare what it touches")
            .with("tries", triesMax));
  }

  private <T extends @Nullable Object> T attempt(Function<? super ShardedTransaction, T> body) {
    if (!single) {
      acquire();
    }
    T result;
    try {
      result = body.apply(this);
    } catch (RuntimeException e) { // It may have failed by what a deposed leader has told it.
      coordinator.confirm();
      throw e;
    }
    if (broken) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              "transaction_broken",
              "a change failed half-way and the body went on: nothing of the transaction is written; let the problem end the transaction"));
    }
    if (!deltas.isEmpty()) {
      Leg any = coordinator.anyLeg();
      ask(
          List.of(
              any == null ? coordinator.leg(catalog.slot(deltas.keySet().iterator().next())) : any),
          _ -> new Operation.Add(deltas));
    }
    coordinator.commit();
    return result;
  }

  /// Acquires the locks of its accesses, shard by shard.
  private void acquire() {
    SortedMap<Leg, List<Operation.Wanted>> plan =
        new TreeMap<>(Comparator.comparingInt(leg -> leg.route().shard()));
    for (Access.Declared each : accesses) {
      int collection = listing(each.collection()).number();
      switch (each) {
        case Access.ToPath to ->
            plan.computeIfAbsent(
                    coordinator.leg(catalog.map().slot(to.id())), _ -> new ArrayList<>())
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
          legs(to.filter())
              .forEach(leg -> plan.computeIfAbsent(leg, _ -> new ArrayList<>()).add(wanted));
        }
      }
    }
    plan.forEach((leg, wanted) -> ask(List.of(leg), _ -> new Operation.Acquire(wanted)));
  }

  private List<Leg> legs(Filter filter) {
    return coordinator.legs(FilterSlots.of(filter, catalog.map().hash()));
  }

  private Listing listing(String collection) {
    return listings.computeIfAbsent(collection, catalog::require);
  }

  private List<Reply.Done> ask(List<Leg> legs, Function<Leg, Operation> operation) {
    return coordinator.ask(
        legs, leg -> new Request.Do(operation.apply(leg), false), Reply.Done.class);
  }

  private Reply.Done on(String collection, String id, Path path, IntFunction<Operation> made) {
    coordinator.requireRunning();
    int slot = catalog.slot(id);
    Listing listing = listing(collection);
    Operation operation = made.apply(listing.number());
    accesses.add(new Access.ToPath(collection, id, path, operation.writes()));
    return write(listing, List.of(coordinator.leg(slot)), _ -> operation).getFirst();
  }

  /// Does an operation, and has all shards agree to the values that it gives to unique indexes.
  private List<Reply.Done> write(
      Listing listing, List<Leg> legs, Function<Leg, Operation> operation) {
    try {
      List<Reply.Done> done =
          single && legs.size() == 1
              ? List.of(coordinator.alone(legs.getFirst(), operation.apply(legs.getFirst())))
              : ask(legs, operation);
      List<UniqueValues.Given> given =
          done.stream().flatMap(each -> each.given().stream()).toList();
      if (!given.isEmpty()) {
        boolean was = broken;
        broken = true;
        ask(coordinator.legs(null), _ -> new Operation.RequireUnique(listing.number(), given));
        broken = was;
      }
      return done;
    } catch (ProblemException e) {
      throw Catalog.named(e, listing);
    }
  }

  /// Puts documents in their portable form, and counts those that are new.
  long putAll(String collection, Map<String, byte[]> documents) {
    Map<Leg, Map<String, byte[]>> parts = new LinkedHashMap<>();
    Listing listing = listing(collection);
    documents.forEach(
        (id, document) -> {
          parts
              .computeIfAbsent(coordinator.leg(catalog.slot(id)), _ -> new LinkedHashMap<>())
              .put(id, document);
          accesses.add(new Access.ToPath(collection, id, Path.ROOT, true));
        });
    return write(
            listing,
            List.copyOf(parts.keySet()),
            leg -> new Operation.PutAll(listing.number(), Objects.requireNonNull(parts.get(leg))))
        .stream()
        .mapToLong(Reply.Done::number)
        .sum();
  }

  @Override
  public long sequence() {
    return 0;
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
    ask(legs(query.filter()), _ -> lock);
  }

  @Override
  protected void lockDocuments(String collection, Set<String> ids, boolean update) {
    Map<Leg, List<String>> parts = new LinkedHashMap<>();
    for (String id : ids) {
      parts.computeIfAbsent(coordinator.leg(catalog.slot(id)), _ -> new ArrayList<>()).add(id);
      accesses.add(new Access.ToPath(collection, id, Path.ROOT, update));
    }
    ask(
        List.copyOf(parts.keySet()),
        leg ->
            new Operation.LockDocuments(
                listing(collection).number(), Objects.requireNonNull(parts.get(leg)), update));
  }

  @Override
  protected DocumentSource source(String collection) {
    return new ShardedSource(catalog, coordinator, collection, listing(collection), true);
  }
}
