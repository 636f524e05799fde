package dev.pinfold.shards.leader;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ShardDatabase;
import dev.pinfold.documents.query.HashTags;
import dev.pinfold.documents.transaction.HeldTransaction;
import dev.pinfold.documents.transaction.Restart;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The participant for one transaction attempt on one shard. See docs/locking/shards.md.
///
/// One thread runs a session. Other threads may inspect and cancel it.
final class Session {
  /// A session is aborted and loses its locks if its coordinator is idle for this long.
  private static final Duration IDLE_MAX = Duration.ofSeconds(20);

  /// The idle timeout once the commit has begun. A prepared session then asks the deciding shard
  /// for the outcome.
  private static final Duration COMMITTING_MAX = Duration.ofSeconds(3);

  private static final Duration LOOK = Duration.ofMillis(100);

  /// The disk pressure at which writes that add data are rejected. Below it they are delayed by up
  /// to `DELAY_MAX`.
  private static final double FULL = 0.9;
  private static final Duration DELAY_MAX = Duration.ofSeconds(1);

  private final LeaderContext context;
  private final String id;
  private final long age;
  private final String label;
  private final Slots slots;
  private final ShardDatabase.Participant transaction;
  private final HeldTransaction held;
  private final Cursors cursors;
  private final List<Operation> operations = new ArrayList<>();

  /// The documents that the transaction writes, as collection number and id.
  private final Set<Map.Entry<Integer, String>> written = ConcurrentHashMap.newKeySet();

  private volatile boolean cancelled;
  private volatile boolean inDoubt;

  /// Null unless the transaction is prepared.
  private volatile @Nullable PreparedTransaction prepared;

  /// The ids of the documents that store the prepared transaction.
  private Set<String> stored = Set.of();

  private boolean admitted;
  private boolean slowed;
  private boolean ended;

  private Session(LeaderContext context, String id, long age, String label, Slots slots) {
    this.context = context;
    this.id = id;
    this.age = age;
    this.label = label;
    this.slots = slots;
    this.transaction = context.shard.begin(age, label);
    this.held = transaction.held();
    this.cursors =
        new Cursors(
            (collection, part) ->
                transaction.source(context.collection(collection), part.from(), part.to()),
            slots,
            context::countUser);
  }

  /// Serves a coordinator until the transaction ends.
  static void serve(LeaderContext context, Request.Begin begin, Caller caller) {
    Session session =
        new Session(
            context, begin.transaction(), begin.age(), begin.label(), begin.route().slots());
    // Register before checking the route: closing the shard waits only for registered sessions.
    context.sessions.put(session.id, session);
    try {
      context.require(begin.route());
      session.serve(begin.first(), caller);
    } finally {
      try {
        session.resolve();
      } finally {
        session.end();
      }
    }
  }

  /// Recovers a transaction that an earlier leader prepared, and commits or aborts it.
  ///
  /// @param locked runs once the transaction has reacquired its locks
  static void recover(LeaderContext context, String id, Runnable locked) {
    PreparedTransaction prepared =
        Objects.requireNonNull(context.prepared.get(id, PreparedTransaction.class));
    while (true) {
      Session session =
          new Session(context, id, prepared.age(), prepared.label(), prepared.slots());
      try {
        prepared.operations().forEach(session::repeat);
        session.held.owner().prepare();
        session.stored = RecordStore.parts(id, prepared).keySet();
        session.prepared = prepared;
        context.gate.admit(id, prepared.age());
        context.sessions.put(id, session);
        locked.run();
        session.resolve();
        return;
      } catch (Restart _) {
        // The schema has widened, so its locks are coarser than before. Wait for the conflicting
        // transaction to end.
        LockSupport.parkNanos(LOOK.toNanos());
      } finally {
        session.end();
      }
    }
  }

  private void repeat(Operation operation) {
    try {
      apply(operation);
    } catch (ProblemException e) { // It also failed originally, and the transaction continued.
      if (!Set.of(
              Problem.Kind.INVALID,
              Problem.Kind.NOT_FOUND,
              Problem.Kind.CONFLICT,
              Problem.Kind.LIMIT)
          .contains(e.problem().kind())) {
        throw e;
      }
    }
  }

  /// Aborts the transaction soon, unless it is prepared or committing.
  void cancel() {
    cancelled = true;
    held.wound();
  }

  /// Returns whether the transaction is prepared and writes the document. It may already be
  /// committed on another shard.
  boolean isPreparedToWrite(int collection, String document) {
    return prepared != null && written.contains(Map.entry(collection, document));
  }

  /// Returns whether the transaction is prepared and has failed to reach its deciding shard.
  boolean isInDoubt() {
    return inDoubt;
  }

  /// Returns whether the transaction writes a document whose id satisfies a condition.
  boolean writes(int collection, Predicate<String> document) {
    return written.stream()
        .anyMatch(each -> each.getKey() == collection && document.test(each.getValue()));
  }

  private void serve(Request.Step first, Caller caller) {
    long heard = System.nanoTime();
    Request request = first;
    while (!(request instanceof Request.End)) {
      if (request instanceof Request.Step step) {
        answer(step, caller);
        heard = System.nanoTime();
      }
      if (ended
          || context.leadership.hasEnded()
          || (cancelled && prepared == null)
          || System.nanoTime() - heard > (admitted ? COMMITTING_MAX : IDLE_MAX).toNanos()) {
        return;
      }
      request = caller.next(LOOK);
    }
  }

  private void answer(Request.Step step, Caller caller) {
    Object reply;
    try {
      if (context.leadership.hasEnded()) {
        throw context.elsewhere("its leader has changed");
      }
      if (cancelled && prepared == null) {
        throw context.elsewhere("it has aborted its open transactions");
      }
      held.owner().holdsLater(step.holdsLater());
      reply = execute(step.request(), caller);
    } catch (Restart _) {
      context.host.tally().gaveWay.increment();
      end();
      caller.refuse(RetryableErrors.gaveWay());
      return;
    } catch (ProblemException e) {
      caller.refuse(e);
      return;
    }
    caller.reply(reply);
  }

  private Object execute(Request request, Caller caller) {
    return switch (request) {
      case Request.Do(Operation.Acquire acquire, boolean _) when acquire.then() != null ->
          alone(Stream.concat(Stream.of(acquire), acquire.then().stream()).toList());
      case Request.Do(Operation operation, boolean commits) ->
          commits ? alone(List.of(operation)) : perform(operation);
      case Request.Reading reading -> cursors.answer(reading, caller.link());
      case Request.Check _ -> {
        if (held.owner().isWounded()) {
          context.host.tally().gaveWay.increment();
          end();
          throw RetryableErrors.gaveWay();
        }
        yield true;
      }
      case Request.Admit _ -> {
        context.gate.admit(id, age);
        admitted = true;
        yield true;
      }
      case Request.Confirm _ -> confirm();
      case Request.Prepare prepare -> prepare(prepare.decider());
      case Request.Commit commit -> commit(commit.prepared());
      default ->
          throw new IllegalArgumentException(request.getClass() + " is not a transaction request");
    };
  }

  /// Runs all operations of a transaction, and returns the result of the last. Only that one may
  /// add values to a unique index, in which case the transaction stays open.
  private Reply.Done alone(List<Operation> all) {
    Reply.Done done;
    try {
      all.subList(0, all.size() - 1).forEach(this::perform);
      done = perform(all.getLast());
    } catch (ProblemException e) {
      confirm();
      throw e;
    }
    return done.given().isEmpty()
        ? new Reply.Done(done.value(), done.number(), List.of(), commit(null))
        : done;
  }

  private Reply.Done perform(Operation operation) {
    if (operation instanceof Operation.OnCollection on) {
      context.collection(on.collection());
    }
    if (operation instanceof Operation.OnDocument on) {
      context.meter.count(slots, context.host.map().slot(on.id()));
      context.countUser(on.collection(), HashTags.of(on.id()));
    }
    if (operation.grows()) {
      slowDown();
    }
    operations.add(operation);
    try {
      Reply.Done done = apply(operation);
      return new Reply.Done(done.value(), done.number(), held.takeGiven(), false);
    } catch (ProblemException e) { // Lock waits are interrupted when the leader term ends.
      throw context.leadership.hasEnded() ? context.elsewhere("its leader has changed") : e;
    }
  }

  private Reply.Done apply(Operation operation) {
    if (operation instanceof Operation.PutAll all) {
      all.documents()
          .keySet()
          .forEach(document -> written.add(Map.entry(all.collection(), document)));
    } else if (operation instanceof Operation.OnDocument on && on.writes()) {
      written.add(Map.entry(on.collection(), on.id()));
    }
    return new Operations(context.shard, transaction, slots).apply(operation);
  }

  /// Throttles the write while a node with a replica is low on disk space, so that rebalancing can
  /// keep up.
  private void slowDown() {
    Map<String, Double> pressures = context.host.pressures().get();
    if (slowed || pressures.isEmpty()) {
      return;
    }
    double pressure = 0;
    for (Copy copy : Objects.requireNonNull(context.assignment()).shard().copies()) {
      double own = copy.role() == Copy.Role.VOTING ? pressures.getOrDefault(copy.node(), 0.0) : 0;
      if (own >= FULL) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.DISK_FULL,
                "node "
                    + copy.node()
                    + " is full: delete documents, or wait until replicas have moved to other nodes"));
      }
      pressure = Math.max(pressure, own);
    }
    slowed = true;
    if (pressure > 0) {
      context.host.tally().slowed.increment();
      context.tasks.await(
          () -> false, Duration.ofNanos((long) (pressure * pressure * DELAY_MAX.toNanos())));
    }
  }

  private boolean confirm() {
    try {
      context.confirm(System.nanoTime());
      return true;
    } finally {
      end();
    }
  }

  private boolean prepare(int decider) {
    PreparedTransaction made = new PreparedTransaction(age, label, slots, decider, operations);
    Map<String, DocumentBody> parts = RecordStore.parts(id, made);
    held.prepare(
        other ->
            parts.forEach(
                (part, body) ->
                    other.put(
                        context.shard.engine().collection(context.prepared.collection()),
                        part,
                        body)));
    stored = parts.keySet();
    prepared = made;
    return true;
  }

  /// @param others the prepared shards if this commit decides a cross-shard transaction, else null
  private boolean commit(@Nullable List<Integer> others) {
    long start = System.nanoTime();
    held.owner().prepare();
    try {
      stored.forEach(part -> transaction.delete(context.prepared.collection(), part));
      if (others != null) {
        context.decisions.put(transaction, id, others);
      }
      if (!held.commit()) {
        context.confirm(start);
      }
      (others != null ? context.host.tally().decided : context.host.tally().alone)
          .add(prepared == null ? 1 : 0);
      prepared = null;
      return true;
    } finally {
      if (prepared == null) {
        end();
      }
    }
  }

  /// Resolves a prepared transaction that has lost its coordinator, by asking the deciding shard.
  /// The transaction keeps its locks until then.
  private void resolve() {
    for (PreparedTransaction open = prepared;
        open != null && !context.leadership.hasEnded();
        open = prepared) {
      try {
        if (isCommitted(open.decider())) {
          commit(null);
        } else {
          context.database.transact(
              other -> {
                stored.forEach(part -> other.delete(context.prepared.collection(), part));
                return true;
              });
          prepared = null;
        }
        context.host.tally().orphaned.increment();
      } catch (ProblemException e) {
        if (!RetryableErrors.isRetryable(e)) {
          throw e;
        }
        inDoubt = true;
        LockSupport.parkNanos(LOOK.toNanos());
      }
    }
  }

  private boolean isCommitted(int decider) {
    Router router = context.host.router();
    if (router.map().shard(decider) == null) {
      router.amend(null);
    }
    // A shard is not removed while a participant still needs one of its commit records.
    return router.map().shard(decider) != null
        && router.ask(decider, new Request.Outcome(decider, id), Boolean.class);
  }

  private void end() {
    if (ended) {
      return;
    }
    ended = true;
    cursors.close();
    if (prepared != null) {
      // The outcome is unknown, so its locks must not become available. Serve nothing until a
      // leader has recovered them.
      context.close("a prepared transaction has failed");
    }
    held.close();
    context.gate.leave(id);
    context.sessions.remove(id, this);
  }
}
