package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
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

/// The two-phase commit coordinator for one transaction attempt. It has a connection to each shard
/// that the transaction touches. See docs/locking/shards.md for the protocol.
///
/// Not thread-safe.
final class Coordinator implements ShardReader, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Coordinator.class.getName());

  private final Router router;
  private final long age;
  private final String label;
  private final String id;

  /// The connections by shard id, which is also the lock order.
  private final NavigableMap<Integer, ShardConnection> connections = new TreeMap<>();

  private final Set<ShardConnection> begun = new HashSet<>();
  private final Set<ShardConnection> written = new LinkedHashSet<>();

  /// The shards that may be prepared, and have not acknowledged the outcome.
  private List<ShardConnection> inDoubt = List.of();

  /// The catalog epoch in which the transaction looks up collections.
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

  /// Returns the failure that requires another attempt, or null.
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
              ErrorCodes.TRANSACTION_ENDED,
              "the transaction has ended; use it only inside the body it was given to"));
    }
  }

  @Override
  public <T extends @Nullable Object> T reading(Supplier<T> work) {
    requireRunning();
    try {
      return work.get();
    } catch (ProblemException e) {
      if (RetryableErrors.isRetryable(e) && failure == null) {
        failure = e;
      }
      throw failure == null ? e : failure;
    }
  }

  @Override
  public List<ShardConnection> connections(@Nullable Set<Integer> slots) {
    return reading(() -> router.routes(slots).stream().map(this::connection).toList());
  }

  ShardConnection connection(int slot) {
    return connections(Set.of(slot)).getFirst();
  }

  private ShardConnection connection(Route route) {
    ShardConnection connection =
        connections.computeIfAbsent(
            route.shard(), _ -> router.open(new Route(route.shard(), route.slots(), catalog)));
    if (!connection.route().slots().equals(route.slots())) {
      throw RetryableErrors.elsewhere("the slots of shard " + route.shard() + " have changed");
    }
    return connection;
  }

  /// Returns a shard that the transaction has written to, else any that it has used, else null.
  @Nullable ShardConnection anyConnection() {
    return Stream.concat(written.stream(), begun.stream()).findFirst().orElse(null);
  }

  @Override
  public int cursor() {
    return ++cursors;
  }

  @Override
  public <T> List<T> ask(
      List<ShardConnection> asked, Function<ShardConnection, Request> request, Class<T> reply) {
    checkCancellation();
    try {
      return reading(
          () ->
              send(
                  asked,
                  request,
                  reply,
                  () -> {
                    checkCancellation();
                    checkWounds();
                  }));
    } catch (RuntimeException e) {
      if (failure == null && asked.stream().anyMatch(each -> each.conversation().awaits())) {
        // The request was abandoned, so its effect is unknown and the transaction must abort.
        failure = RetryableErrors.gaveWay();
      }
      throw e;
    }
  }

  private static void checkCancellation() {
    dev.pinfold.base.Operation.check();
  }

  private <T> List<T> send(
      List<ShardConnection> asked,
      Function<ShardConnection, Request> request,
      Class<T> reply,
      Runnable meanwhile) {
    return ShardConnection.askAll(
        asked,
        connection ->
            step(
                connection,
                request.apply(connection),
                asked.size() > 1
                    || connections.tailMap(connection.route().shard(), false).values().stream()
                        .anyMatch(begun::contains)),
        reply,
        meanwhile);
  }

  private Request step(ShardConnection connection, Request request, boolean holdsLater) {
    Request.Step step = new Request.Step(holdsLater, request);
    if (request instanceof Request.Do(Operation operation, boolean _) && operation.writes()) {
      written.add(connection);
    }
    return begun.add(connection)
        ? new Request.Begin(connection.route(), id, age, label, step)
        : step;
  }

  /// Checks the other shards while waiting on one: an older transaction may have wounded this one
  /// there.
  private void checkWounds() {
    reading(
        () ->
            send(
                begun.stream().filter(connection -> !connection.conversation().awaits()).toList(),
                _ -> new Request.Check(),
                Boolean.class,
                () -> {}));
  }

  @Override
  public void close(List<ShardConnection> open, int cursor) {
    if (failure == null && !ended) {
      reading(() -> send(open, _ -> new Request.Close(cursor), Boolean.class, this::checkWounds));
    }
  }

  /// Runs a transaction's only operation. Commits in the same round trip unless other shards must
  /// take part.
  Reply.Done alone(ShardConnection connection, Operation operation) {
    // A batch commits without this flag. A node that ignores its writes must not report a commit.
    boolean commit = !(operation instanceof Operation.Acquire);
    Reply.Done done;
    try {
      done =
          committing(
              connection,
              () ->
                  send(
                          List.of(connection),
                          _ -> new Request.Do(operation, commit),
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

  /// Confirms that the transaction read from current leaders, and ends it.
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
    List<ShardConnection> all = List.copyOf(begun);
    if (all.size() > 1) {
      reading(() -> send(all, _ -> new Request.Admit(), Boolean.class, () -> {}));
    }
    if (written.isEmpty()) {
      requireRunning();
      confirm();
      return;
    }
    ShardConnection decider = written.iterator().next();
    if (all.size() == 1) {
      committing(decider, () -> send(all, _ -> new Request.Commit(null), Boolean.class, () -> {}));
      ended = true;
      return;
    }
    List<ShardConnection> prepared = written.stream().skip(1).toList();
    inDoubt = prepared;
    reading(
        () ->
            send(
                all.stream().filter(connection -> !connection.equals(decider)).toList(),
                connection ->
                    written.contains(connection)
                        ? new Request.Prepare(decider.route().shard())
                        : new Request.Confirm(),
                Boolean.class,
                () -> {}));
    reading(() -> decide(decider, prepared));
    ended = true;
    try {
      send(prepared, _ -> new Request.Commit(null), Boolean.class, () -> {});
      inDoubt = List.of();
    } catch (ProblemException e) {
      // That shard will ask for the decision itself, and blocks readers until it knows.
      LOG.log(
          System.Logger.Level.DEBUG,
          () -> "cannot notify a shard that transaction " + id + " committed: " + e);
    }
  }

  private <T> T committing(ShardConnection connection, Supplier<T> commit) {
    return reading(
        () -> {
          try {
            return commit.get();
          } catch (ProblemException e) {
            throw RetryableErrors.isUnknown(e) && !connection.conversation().wasNeverConnected()
                ? unknown(e)
                : e;
          }
        });
  }

  private boolean decide(ShardConnection decider, List<ShardConnection> prepared) {
    long sent = System.nanoTime();
    int shard = decider.route().shard();
    try {
      return send(
              List.of(decider),
              _ ->
                  new Request.Commit(
                      prepared.stream().map(connection -> connection.route().shard()).toList()),
              Boolean.class,
              () -> {})
          .getFirst();
    } catch (ProblemException e) {
      if (!RetryableErrors.isUnknown(e)) {
        throw e;
      }
      decider.close();
      if (outcome(shard)) {
        return true;
      }
      throw System.nanoTime() - sent < Request.Outcome.KEPT.toNanos()
          ? RetryableErrors.elsewhere("the leader of shard " + shard + " has changed")
          : unknown(e);
    }
  }

  private boolean outcome(int shard) {
    try {
      return router.retry(() -> router.ask(shard, new Request.Outcome(shard, id), Boolean.class));
    } catch (ProblemException e) {
      throw unknown(e);
    }
  }

  private static ProblemException unknown(ProblemException cause) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.OUTCOME_UNKNOWN,
            "a shard leader failed during the commit: the transaction either committed completely or not at all"),
        cause);
  }

  /// Ends the transaction on all shards. Prepared participants then ask for the decision.
  @Override
  public void close() {
    ended = true;
    // A participant reads nothing from its link until it has the decision. If the link returned to
    // the pool, a participant on this node could send its question to itself, and wait forever.
    inDoubt.forEach(connection -> connection.conversation().abandon());
    connections.values().forEach(ShardConnection::end);
  }
}
