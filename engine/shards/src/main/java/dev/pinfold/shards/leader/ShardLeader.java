package dev.pinfold.shards.leader;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.HashTags;
import dev.pinfold.documents.transaction.Expiry;
import dev.pinfold.documents.transaction.IndexRepair;
import dev.pinfold.documents.value.Path;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.Readership;
import dev.pinfold.shards.map.CounterShare;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.ShardAssignment;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The leader of a shard. It serves requests and works toward the state that the directory records
/// for the shard. It receives no commands.
public final class ShardLeader implements Leader {
  private final LeaderContext context;
  private final Supplier<@Nullable Readership> readership;
  private final Decisions decisions;
  private final CatalogSync definitions;
  private final AtomicReference<@Nullable String> successor = new AtomicReference<>();
  private final Clock expiryClock;
  private volatile @Nullable Expiry expiry;

  /// Starts the background tasks. The leader accepts requests once all prepared transactions have
  /// reacquired their locks.
  ///
  /// @param readership supplies the replica's reader role, or null until that has begun
  public ShardLeader(
      int id,
      Host host,
      Member member,
      Leadership leadership,
      Supplier<@Nullable Readership> readership,
      Clock expiryClock) {
    this.expiryClock = expiryClock;
    this.context = new LeaderContext(id, host, leadership);
    this.readership = readership;
    this.decisions = new Decisions(context);
    this.definitions = new CatalogSync(context);
    Membership membership =
        new Membership(member, host.map(), host.router()::amend, this::handOver);
    TransferWorker transfers = new TransferWorker(context, decisions);
    BackgroundTasks tasks = context.tasks;
    tasks.run("recovery", this::recover);
    tasks.start(
        "assignment",
        () -> {
          boolean taken = context.storeAssignment();
          context.seal(() -> Optional.ofNullable(expiry).ifPresent(Expiry::awaitDeletion));
          return taken;
        });
    start(
        "replicas",
        assignment -> {
          membership.follow(assignment.shard());
          String node = successor.getAndSet(null);
          if (node != null && assignment.transfer() == null) {
            membership.transferLeadership(assignment.shard(), node);
          }
          context.meter.measure(context.shard.engine(), assignment.shard());
          return false;
        });
    start(
        "documents",
        assignment -> {
          if (!context.isOpen() || !definitions.follow(assignment)) {
            return false;
          }
          if (assignment.transfer() != null) {
            return transfers.step(assignment, assignment.transfer());
          }
          repairIndexes(assignment);
          return false;
        });
    tasks.start("decisions", decisions::sweep);
    tasks.follow(host.map());
    host.tally().activeUsers.register(id, context.meter.users);
  }

  private void start(String name, Predicate<ShardAssignment> task) {
    context.tasks.start(
        name,
        () -> {
          ShardAssignment assignment = context.assignment();
          return assignment != null && task.test(assignment);
        });
  }

  /// Repairs the indexes that a leader with an earlier release has not maintained.
  private void repairIndexes(ShardAssignment assignment) {
    IndexRepair.run(
        context.shard.engine(),
        CounterShare.of(IndexRepair.COUNTER, assignment.shard().slots().from()),
        () -> {
          if (hasEnded()) {
            throw context.elsewhere("its leader has changed");
          }
        });
  }

  private void recover() {
    List<String> prepared = context.prepared.ids();
    Set<String> unlocked = ConcurrentHashMap.newKeySet();
    unlocked.addAll(prepared);
    prepared.forEach(
        id ->
            context.tasks.run(
                "prepared", () -> Session.recover(context, id, () -> unlocked.remove(id))));
    if (context.tasks.await(unlocked::isEmpty, Duration.ofDays(30))) {
      expiry = new Expiry(context.shard.engine(), expiryClock, context::mayExpire);
      context.close(null);
      context.tasks.wake();
    }
  }

  /// Makes one attempt, in the background, to transfer the leadership to the replica on a node.
  public void preferLeader(String node) {
    successor.set(node);
  }

  /// Returns the last load measurement, or null before the first.
  public @Nullable Load load() {
    return context.meter.load();
  }

  @Override
  public void answer(Request request, Caller caller) {
    if (request instanceof Request.Look look) {
      ViewSession.serve(context, readership.get(), look, caller);
      return;
    }
    if (!context.leadership.enter()) {
      throw context.elsewhere("its leader has changed");
    }
    try {
      if (request instanceof Request.Begin begin) {
        Session.serve(context, begin, caller);
      } else {
        caller.reply(answer(request));
      }
    } finally {
      context.leadership.leave();
    }
  }

  private Object answer(Request request) {
    return switch (request) {
      case Request.Get get -> read(get.route(), _ -> get(get));
      case Request.Describe describe ->
          read(describe.route(), assignment -> describe(describe, assignment));
      case Request.Inspect inspect ->
          read(inspect.route(), _ -> context.database.check(inspect.files(), _ -> {}));
      case Request.Sync sync -> definitions.await(sync.catalog());
      case Request.Outcome outcome -> decisions.isCommitted(outcome.transaction());
      case Request.ListPrepared _ -> {
        long start = System.nanoTime();
        Set<String> prepared = Set.copyOf(context.prepared.ids());
        context.confirm(start);
        yield new Reply.Prepared(prepared);
      }
      case Request.Pull pull -> new TransferSource(context).pull(pull);
      case Request.Follow follow -> new TransferSource(context).follow(follow);
      case Request.LocateChanges locate -> context.changes.locate(locate);
      case Request.ReadChanges read -> context.changes.read(read);
      default -> throw new IllegalArgumentException(request.getClass() + " is not a shard request");
    };
  }

  /// Reads without locks. The result is valid if the leader and the route are the same before and
  /// after the read.
  private Object read(Route route, Function<ShardAssignment, Object> read) {
    long start = System.nanoTime();
    Object result = read.apply(context.require(route));
    context.confirm(start);
    context.require(route);
    return result;
  }

  private Reply.Done get(Request.Get get) {
    context.meter.count(get.route().slots(), context.host.map().slot(get.id()));
    context.countUser(get.collection(), HashTags.of(get.id()));
    List<Session> writers =
        context.sessions.values().stream()
            .filter(session -> session.isPreparedToWrite(get.collection(), get.id()))
            .toList();
    if (!context.tasks.await(
        () ->
            writers.stream()
                .noneMatch(session -> session.isPreparedToWrite(get.collection(), get.id())),
        LeaderContext.TIMEOUT)) {
      throw context.awaitingDecision();
    }
    Collection collection = context.database.collection(context.collection(get.collection()));
    return new Reply.Done(
        get.path() == null
            ? Operations.portable(collection.read(get.id()))
            : collection.get(get.id(), Path.parse(get.path())),
        0);
  }

  private Reply.Done describe(Request.Describe describe, ShardAssignment assignment) {
    context.awaitPending().check(describe);
    String name = context.collection(describe.collection());
    if (describe.schema()) {
      return new Reply.Done(context.database.collection(name).schema().describe(), 0);
    }
    long count = context.database.collection(name).count();
    if (assignment.transfer() == null
        && Objects.requireNonNull(context.assignment()).transfer() == null) {
      return new Reply.Done(null, count);
    }
    // During a transfer the shard may store documents outside its slots.
    try (ReadView view = context.database.readView();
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
    if (context.isOpen()) {
      retire();
      try {
        transfer.run();
      } catch (ProblemException e) {
        context.close(null);
        throw e;
      }
    }
  }

  @Override
  public void retire() {
    context.close("it is transferring leadership");
    context.drain();
  }

  @Override
  public boolean hasEnded() {
    return context.leadership.hasEnded();
  }

  @Override
  public void close() {
    context.host.tally().activeUsers.unregister(context.id, context.meter.users);
    context.tasks.close();
    Expiry running = expiry;
    if (running != null) {
      running.close();
    }
  }
}
