package dev.pinfold.shards.leader;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Expiry;
import dev.pinfold.documents.value.Path;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.Readership;
import dev.pinfold.shards.map.Orders;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The leader of a shard: answers requests, and does what the directory has on record for it.
/// Nobody commands it.
public final class ShardLeader implements Leader {
  private final Office office;
  private final Supplier<@Nullable Readership> readership;
  private final Decisions decisions;
  private final Definitions definitions;
  private volatile @Nullable Expiry expiry;

  /// Begins its work. It takes requests when the prepared transactions have their locks again.
  ///
  /// @param readership that of its copy, if that has begun
  public ShardLeader(
      int id,
      Host host,
      Member member,
      Leadership leadership,
      Supplier<@Nullable Readership> readership) {
    this.office = new Office(id, host, leadership);
    this.readership = readership;
    this.decisions = new Decisions(office);
    this.definitions = new Definitions(office);
    Membership membership =
        new Membership(member, host.map(), host.router()::amend, this::handOver);
    Transferring transferring = new Transferring(office, decisions);
    Chores chores = office.chores;
    chores.run("recovery", this::recover);
    chores.start(
        "orders",
        () -> {
          boolean taken = office.takeOrders();
          office.seal();
          return taken;
        });
    start(
        "copies",
        orders -> {
          membership.follow(orders.shard());
          office.meter.measure(office.shard.engine(), orders.shard());
          return false;
        });
    start(
        "documents",
        orders ->
            office.isOpen()
                && definitions.follow(orders)
                && orders.transfer() != null
                && transferring.step(orders, orders.transfer()));
    chores.start("decisions", decisions::sweep);
    chores.follow(host.map());
  }

  private void start(String name, Predicate<Orders> chore) {
    office.chores.start(
        name,
        () -> {
          Orders orders = office.orders();
          return orders != null && chore.test(orders);
        });
  }

  private void recover() {
    List<String> prepared = office.prepared.ids();
    Set<String> unlocked = ConcurrentHashMap.newKeySet();
    unlocked.addAll(prepared);
    prepared.forEach(
        id ->
            office.chores.run(
                "prepared", () -> Session.recover(office, id, () -> unlocked.remove(id))));
    if (office.chores.await(unlocked::isEmpty, Duration.ofDays(30))) {
      expiry = new Expiry(office.shard.engine(), Clock.systemUTC());
      office.close(null);
      office.chores.wake();
    }
  }

  /// Null before the first measurement.
  public @Nullable Load load() {
    return office.meter.load();
  }

  @Override
  public void answer(Request request, Caller caller) {
    if (request instanceof Request.Look look) {
      Viewing.serve(office, readership.get(), look, caller);
      return;
    }
    if (!office.leadership.enter()) {
      throw office.elsewhere("it has another leader");
    }
    try {
      if (request instanceof Request.Begin begin) {
        Session.serve(office, begin, caller);
      } else {
        caller.reply(answer(request));
      }
    } finally {
      office.leadership.leave();
    }
  }

  private Object answer(Request request) {
    return switch (request) {
      case Request.Get get -> read(get.route(), _ -> get(get));
      case Request.Describe describe ->
          read(describe.route(), orders -> describe(describe, orders));
      case Request.Inspect inspect ->
          read(inspect.route(), _ -> office.database.check(inspect.files(), _ -> {}));
      case Request.Sync sync -> definitions.await(sync.catalog());
      case Request.Outcome outcome -> decisions.isCommitted(outcome.transaction());
      case Request.ListPrepared _ -> {
        long start = System.nanoTime();
        Set<String> prepared = Set.copyOf(office.prepared.ids());
        office.confirm(start);
        yield new Reply.Prepared(prepared);
      }
      case Request.Pull pull -> new Giving(office).pull(pull);
      case Request.Follow follow -> new Giving(office).follow(follow);
      default -> throw new IllegalArgumentException(request.getClass() + " is not for a shard");
    };
  }

  /// Reads without locks. That counts if the shard was the same before and after.
  private Object read(Route route, Function<Orders, Object> read) {
    long start = System.nanoTime();
    Object result = read.apply(office.require(route));
    office.confirm(start);
    office.require(route);
    return result;
  }

  private Reply.Done get(Request.Get get) {
    office.meter.count(get.route().slots(), office.host.map().slot(get.id()));
    List<Session> writers =
        office.sessions.values().stream()
            .filter(session -> session.promises(get.collection(), get.id()))
            .toList();
    if (!office.chores.await(
        () -> writers.stream().noneMatch(session -> session.promises(get.collection(), get.id())),
        Office.PATIENCE)) {
      throw office.elsewhere("a transaction waits for its decision");
    }
    Collection collection = office.database.collection(office.collection(get.collection()));
    return new Reply.Done(
        get.path() == null
            ? Operations.portable(collection.read(get.id()))
            : collection.get(get.id(), Path.parse(get.path())),
        0);
  }

  private Reply.Done describe(Request.Describe describe, Orders orders) {
    office.awaitPending();
    String name = office.collection(describe.collection());
    if (describe.schema()) {
      return new Reply.Done(office.database.collection(name).schema().describe(), 0);
    }
    long count = office.database.collection(name).count();
    if (orders.transfer() == null && Objects.requireNonNull(office.orders()).transfer() == null) {
      return new Reply.Done(null, count);
    }
    // It may have documents that are not its own.
    try (ReadView view = office.database.readView();
        DocumentCursor all =
            view.scan(name, describe.route().slots().from(), describe.route().slots().to(), null)) {
      long own = 0;
      while (all.next()) {
        own++;
      }
      return new Reply.Done(null, own);
    }
  }

  private void handOver(Runnable transfer) {
    if (office.isOpen()) {
      retire();
      try {
        transfer.run();
      } catch (ProblemException e) {
        office.close(null);
        throw e;
      }
    }
  }

  @Override
  public void retire() {
    office.close("its leader hands over");
    office.drain();
  }

  @Override
  public boolean hasEnded() {
    return office.leadership.hasEnded();
  }

  @Override
  public void close() {
    office.chores.close();
    Expiry running = expiry;
    if (running != null) {
      running.close();
    }
  }
}
