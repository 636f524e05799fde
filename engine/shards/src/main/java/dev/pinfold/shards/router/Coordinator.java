package dev.pinfold.shards.router;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One attempt of a transaction: its part on each shard that it touches, and their commit. The
/// protocol is in docs/locking/shards.md.
///
/// For one thread.
final class Coordinator implements Reach, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Coordinator.class.getName());

  private final Router router;
  private final long age;
  private final String label;
  private final String id;

  /// By the ids of their shards, which are the order of locks.
  private final NavigableMap<Integer, Leg> legs = new TreeMap<>();

  private final Set<Leg> begun = new HashSet<>();
  private final Set<Leg> written = new LinkedHashSet<>();

  /// The catalog by which it has looked up collections.
  private final long catalog;

  private @Nullable ProblemException failure;
  private boolean ended;
  private int cursors;

  Coordinator(Router router, long age, String label) {
    this.router = router;
    this.age = age;
    this.label = label;
    this.id =
        Long.toHexString(age) + "-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    this.catalog = router.map().header().catalog();
  }

  /// Why another attempt is needed; null if it is not.
  @Nullable ProblemException failure() {
    return failure;
  }

  boolean hasEnded() {
    return ended;
  }

  void requireRunning() {
    if (failure != null) {
      throw failure;
    }
    if (ended) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              "transaction_ended",
              "the transaction has ended; use it only inside the body it was given to"));
    }
  }

  @Override
  public <T extends @Nullable Object> T reading(Supplier<T> work) {
    requireRunning();
    try {
      return work.get();
    } catch (ProblemException e) {
      if (Refusals.isPassing(e) && failure == null) {
        failure = e;
      }
      throw failure == null ? e : failure;
    }
  }

  @Override
  public List<Leg> legs(@Nullable Set<Integer> slots) {
    return reading(() -> router.routes(slots).stream().map(this::leg).toList());
  }

  Leg leg(int slot) {
    return legs(Set.of(slot)).getFirst();
  }

  private Leg leg(Route route) {
    Leg leg =
        legs.computeIfAbsent(
            route.shard(), _ -> router.open(new Route(route.shard(), route.slots(), catalog)));
    if (!leg.route().slots().equals(route.slots())) {
      throw Refusals.elsewhere("the slots of shard " + route.shard() + " have changed");
    }
    return leg;
  }

  /// One that it has written to, or has at all; null if it has none.
  @Nullable Leg anyLeg() {
    return Stream.concat(written.stream(), begun.stream()).findFirst().orElse(null);
  }

  @Override
  public int cursor() {
    return ++cursors;
  }

  @Override
  public <T> List<T> ask(List<Leg> asked, Function<Leg, Request> request, Class<T> reply) {
    return reading(() -> send(asked, request, reply, this::checkWounds));
  }

  private <T> List<T> send(
      List<Leg> asked, Function<Leg, Request> request, Class<T> reply, Runnable meanwhile) {
    return Leg.askAll(
        asked,
        leg ->
            step(
                leg,
                request.apply(leg),
                asked.size() > 1
                    || legs.tailMap(leg.route().shard(), false).values().stream()
                        .anyMatch(begun::contains)),
        reply,
        meanwhile);
  }

  private Request step(Leg leg, Request request, boolean holdsLater) {
    Request.Step step = new Request.Step(holdsLater, request);
    if (request instanceof Request.Do(Operation operation, boolean _) && operation.writes()) {
      written.add(leg);
    }
    return begun.add(leg) ? new Request.Begin(leg.route(), id, age, label, step) : step;
  }

  /// While it waits on one shard, it may be in an older transaction's way on another.
  private void checkWounds() {
    reading(
        () ->
            send(
                begun.stream().filter(leg -> !leg.conversation().awaits()).toList(),
                _ -> new Request.Check(),
                Boolean.class,
                () -> {}));
  }

  @Override
  public void close(List<Leg> open, int cursor) {
    if (failure == null && !ended) {
      ask(open, _ -> new Request.Close(cursor), Boolean.class);
    }
  }

  /// Does the only operation of a transaction, and commits it in the same step if no other shard
  /// has to agree.
  Reply.Done alone(Leg leg, Operation operation) {
    Reply.Done done;
    try {
      done =
          committing(
              leg,
              () ->
                  send(
                          List.of(leg),
                          _ -> new Request.Do(operation, true),
                          Reply.Done.class,
                          () -> {})
                      .getFirst());
    } catch (ProblemException e) {
      ended = true;
      throw e;
    }
    ended = done.committed();
    return done;
  }

  /// Makes sure that what it has read was so, and ends it.
  void confirm() {
    if (!ended) {
      reading(() -> send(List.copyOf(begun), _ -> new Request.Confirm(), Boolean.class, () -> {}));
      ended = true;
    }
  }

  /// @throws ProblemException `outcome_unknown`
  void commit() {
    if (ended && failure == null) {
      return;
    }
    List<Leg> all = List.copyOf(begun);
    if (all.size() > 1) {
      reading(() -> send(all, _ -> new Request.Admit(), Boolean.class, () -> {}));
    }
    if (written.isEmpty()) {
      requireRunning();
      confirm();
      return;
    }
    Leg decider = written.iterator().next();
    if (all.size() == 1) {
      committing(decider, () -> send(all, _ -> new Request.Commit(null), Boolean.class, () -> {}));
      ended = true;
      return;
    }
    reading(
        () ->
            send(
                all.stream().filter(leg -> !leg.equals(decider)).toList(),
                leg ->
                    written.contains(leg)
                        ? new Request.Prepare(decider.route().shard())
                        : new Request.Confirm(),
                Boolean.class,
                () -> {}));
    List<Leg> prepared = written.stream().skip(1).toList();
    reading(() -> decide(decider, prepared));
    ended = true;
    try {
      send(prepared, _ -> new Request.Commit(null), Boolean.class, () -> {});
    } catch (ProblemException e) {
      // That shard learns the decision by itself, and has readers wait until then.
      LOG.log(
          System.Logger.Level.DEBUG,
          () -> "a shard was not told that " + id + " is committed: " + e);
    }
  }

  private <T> T committing(Leg leg, Supplier<T> commit) {
    return reading(
        () -> {
          try {
            return commit.get();
          } catch (ProblemException e) {
            throw Refusals.isUnknown(e) && !leg.conversation().wasNeverConnected() ? unknown(e) : e;
          }
        });
  }

  private boolean decide(Leg decider, List<Leg> prepared) {
    long sent = System.nanoTime();
    int shard = decider.route().shard();
    try {
      return send(
              List.of(decider),
              _ -> new Request.Commit(prepared.stream().map(leg -> leg.route().shard()).toList()),
              Boolean.class,
              () -> {})
          .getFirst();
    } catch (ProblemException e) {
      if (!Refusals.isUnknown(e)) {
        throw e;
      }
      decider.close();
      if (outcome(shard)) {
        return true;
      }
      throw System.nanoTime() - sent < Request.Outcome.KEPT.toNanos()
          ? Refusals.elsewhere("the leader of shard " + shard + " has changed")
          : unknown(e);
    }
  }

  private boolean outcome(int shard) {
    try {
      return router.insist(() -> router.ask(shard, new Request.Outcome(shard, id), Boolean.class));
    } catch (ProblemException e) {
      throw unknown(e);
    }
  }

  private static ProblemException unknown(ProblemException cause) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            "outcome_unknown",
            "the leader of a shard was lost during the commit: the change was made whole, or not at all"),
        cause);
  }

  /// Ends all parts. Those that are prepared ask for the decision.
  @Override
  public void close() {
    ended = true;
    legs.values().forEach(Leg::end);
  }
}
