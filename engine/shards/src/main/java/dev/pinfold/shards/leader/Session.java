package dev.pinfold.shards.leader;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ShardDatabase;
import dev.pinfold.documents.transaction.HeldTransaction;
import dev.pinfold.documents.transaction.Restart;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A shard's part in one attempt of a transaction: docs/locking/shards.md.
///
/// Run by one thread; others may ask it and cancel it.
final class Session {
  /// For so long its coordinator may be silent; then it has lost its locks.
  private static final Duration IDLE_MAX = Duration.ofSeconds(20);

  /// Likewise, once it is committing: the deciding shard is asked then.
  private static final Duration COMMITTING_MAX = Duration.ofSeconds(3);

  private static final Duration LOOK = Duration.ofMillis(100);

  /// From this pressure on nothing may grow, and so long a writer waits just below.
  private static final double FULL = 0.9;
  private static final Duration DELAY_MAX = Duration.ofSeconds(1);

  private final Office office;
  private final String id;
  private final long age;
  private final String label;
  private final Slots slots;
  private final ShardDatabase.Participant transaction;
  private final HeldTransaction held;
  private final Cursors cursors;
  private final List<Operation> operations = new ArrayList<>();

  /// The documents that it writes, by collection and id.
  private final Set<Map.Entry<Integer, String>> written = ConcurrentHashMap.newKeySet();

  private volatile boolean cancelled;

  /// Null unless it is prepared.
  private volatile @Nullable Promise promise;

  /// The ids of the parts of that.
  private Set<String> stored = Set.of();

  private boolean admitted;
  private boolean slowed;
  private boolean ended;

  private Session(Office office, String id, long age, String label, Slots slots) {
    this.office = office;
    this.id = id;
    this.age = age;
    this.label = label;
    this.slots = slots;
    this.transaction = office.shard.begin(age, label);
    this.held = transaction.held();
    this.cursors =
        new Cursors(
            (collection, part) ->
                transaction.source(office.collection(collection), part.from(), part.to()),
            slots);
  }

  /// Answers its coordinator until it has ended.
  static void serve(Office office, Request.Begin begin, Caller caller) {
    Session session =
        new Session(office, begin.transaction(), begin.age(), begin.label(), begin.route().slots());
    // Who closes the shard waits for the sessions that it finds then.
    office.sessions.put(session.id, session);
    try {
      office.require(begin.route());
      session.serve(begin.first(), caller);
    } finally {
      try {
        session.resolve();
      } finally {
        session.end();
      }
    }
  }

  /// Takes up a transaction that an earlier leader has prepared, and ends it.
  ///
  /// @param locked is run when it has its locks again
  static void recover(Office office, String id, Runnable locked) {
    Promise promise = Objects.requireNonNull(office.prepared.get(id, Promise.class));
    while (true) {
      Session session = new Session(office, id, promise.age(), promise.label(), promise.slots());
      try {
        promise.operations().forEach(session::repeat);
        session.held.owner().prepare();
        session.stored = Ledger.parts(id, promise).keySet();
        session.promise = promise;
        office.gate.admit(id, promise.age());
        office.sessions.put(id, session);
        locked.run();
        session.resolve();
        return;
      } catch (Restart _) {
        // A wider schema has made its locks coarser than they were: another one has to end first.
        LockSupport.parkNanos(LOOK.toNanos());
      } finally {
        session.end();
      }
    }
  }

  private void repeat(Operation operation) {
    try {
      apply(operation);
    } catch (ProblemException e) { // It has failed the first time too, and its transaction went on.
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

  /// Ends it soon, unless it is prepared or commits.
  void cancel() {
    cancelled = true;
    held.wound();
  }

  /// Whether it may be committed elsewhere, and writes a document here.
  boolean promises(int collection, String document) {
    return promise != null && written.contains(Map.entry(collection, document));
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
          || office.leadership.hasEnded()
          || (cancelled && promise == null)
          || System.nanoTime() - heard > (admitted ? COMMITTING_MAX : IDLE_MAX).toNanos()) {
        return;
      }
      request = caller.next(LOOK);
    }
  }

  private void answer(Request.Step step, Caller caller) {
    Object reply;
    try {
      if (office.leadership.hasEnded()) {
        throw office.elsewhere("it has another leader");
      }
      if (cancelled && promise == null) {
        throw office.elsewhere("it has ended its transactions");
      }
      held.owner().holdsLater(step.holdsLater());
      reply = answer(step.request());
    } catch (Restart _) {
      office.host.tally().gaveWay.increment();
      end();
      caller.refuse(Refusals.gaveWay());
      return;
    } catch (ProblemException e) {
      caller.refuse(e);
      return;
    }
    caller.reply(reply);
  }

  private Object answer(Request request) {
    return switch (request) {
      case Request.Do(Operation operation, boolean commits) ->
          commits ? alone(operation) : perform(operation);
      case Request.Reading reading -> cursors.answer(reading);
      case Request.Check _ -> {
        if (held.owner().isWounded()) {
          office.host.tally().gaveWay.increment();
          end();
          throw Refusals.gaveWay();
        }
        yield true;
      }
      case Request.Admit _ -> {
        office.gate.admit(id, age);
        admitted = true;
        yield true;
      }
      case Request.Confirm _ -> confirm();
      case Request.Prepare prepare -> prepare(prepare.decider());
      case Request.Commit commit -> commit(commit.prepared());
      default ->
          throw new IllegalArgumentException(request.getClass() + " is not for a transaction");
    };
  }

  private Reply.Done alone(Operation operation) {
    Reply.Done done;
    try {
      done = perform(operation);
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
      office.collection(on.collection());
    }
    if (operation instanceof Operation.OnDocument on) {
      office.meter.count(slots, office.host.map().slot(on.id()));
    }
    if (operation.grows()) {
      slowDown();
    }
    operations.add(operation);
    try {
      Reply.Done done = apply(operation);
      return new Reply.Done(done.value(), done.number(), held.takeGiven(), false);
    } catch (ProblemException e) { // The end of a tenure interrupts who waits for a lock.
      throw office.leadership.hasEnded() ? office.elsewhere("it has another leader") : e;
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
    return new Operations(office.shard, transaction, slots).apply(operation);
  }

  /// Lets moves get ahead of writers while a node with a copy has little room.
  private void slowDown() {
    Map<String, Double> pressures = office.host.pressures().get();
    if (slowed || pressures.isEmpty()) {
      return;
    }
    double pressure = 0;
    for (Copy copy : Objects.requireNonNull(office.orders()).shard().copies()) {
      double own = copy.role() == Copy.Role.VOTING ? pressures.getOrDefault(copy.node(), 0.0) : 0;
      if (own >= FULL) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.LIMIT,
                "disk_full",
                "node "
                    + copy.node()
                    + " is full: documents can be deleted, and written again when copies have moved"));
      }
      pressure = Math.max(pressure, own);
    }
    slowed = true;
    if (pressure > 0) {
      office.host.tally().slowed.increment();
      office.chores.await(
          () -> false, Duration.ofNanos((long) (pressure * pressure * DELAY_MAX.toNanos())));
    }
  }

  private boolean confirm() {
    try {
      office.confirm(System.nanoTime());
      return true;
    } finally {
      end();
    }
  }

  private boolean prepare(int decider) {
    Promise made = new Promise(age, label, slots, decider, operations);
    Map<String, DocumentBody> parts = Ledger.parts(id, made);
    held.prepare(
        other ->
            parts.forEach(
                (part, body) ->
                    other.put(
                        office.shard.engine().collection(office.prepared.collection()),
                        part,
                        body)));
    stored = parts.keySet();
    promise = made;
    return true;
  }

  /// @param others that are prepared, if this commit decides for them
  private boolean commit(@Nullable List<Integer> others) {
    long start = System.nanoTime();
    held.owner().prepare();
    try {
      stored.forEach(part -> transaction.delete(office.prepared.collection(), part));
      if (others != null) {
        office.decisions.put(transaction, id, others);
      }
      if (!held.commit()) {
        office.confirm(start);
      }
      (others != null ? office.host.tally().decided : office.host.tally().alone)
          .add(promise == null ? 1 : 0);
      promise = null;
      return true;
    } finally {
      if (promise == null) {
        end();
      }
    }
  }

  /// If it is prepared and has lost its coordinator, it asks the shard that decides. It keeps its
  /// locks until then.
  private void resolve() {
    for (Promise open = promise; open != null && !office.leadership.hasEnded(); open = promise) {
      try {
        if (isCommitted(open.decider())) {
          commit(null);
        } else {
          office.database.transact(
              other -> {
                stored.forEach(part -> other.delete(office.prepared.collection(), part));
                return true;
              });
          promise = null;
        }
        office.host.tally().orphaned.increment();
      } catch (ProblemException e) {
        if (!Refusals.isPassing(e)) {
          throw e;
        }
        LockSupport.parkNanos(LOOK.toNanos());
      }
    }
  }

  private boolean isCommitted(int decider) {
    Router router = office.host.router();
    if (router.map().shard(decider) == null) {
      router.amend(null);
    }
    // A shard does not go while another waits for one of its decisions to commit.
    return router.map().shard(decider) != null
        && router.ask(decider, new Request.Outcome(decider, id), Boolean.class);
  }

  private void end() {
    if (ended) {
      return;
    }
    ended = true;
    cursors.close();
    if (promise != null) {
      // Its locks must not be free while it is undecided: nothing is served until a leader has
      // them.
      office.close("a prepared transaction has failed");
    }
    held.close();
    office.gate.leave(id);
    office.sessions.remove(id, this);
  }
}
