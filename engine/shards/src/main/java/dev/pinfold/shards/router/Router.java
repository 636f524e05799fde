package dev.pinfold.shards.router;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.OutdatedNodes;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Routes requests to shard leaders, and refreshes the shard map when it turns out to be stale.
///
/// Safe for use by many threads.
public final class Router {
  private static final System.Logger LOG = System.getLogger(Router.class.getName());
  /// The number of nodes without a replica to probe when no leader is found. Their maps may be
  /// newer.
  private static final int STRANGERS = 3;

  private static final int AGE_BITS = 11;

  private final ShardMap map;
  private final Connections connections;
  private final Duration timeout;
  private final Map<Integer, String> leaders;
  private final LeaderlessShards leaderless;

  /// The time without a leader after which requests for a shard no longer wait for one.
  private final Duration outageAfter;

  private final AtomicLong lastMicros = new AtomicLong();
  private final int mark = new SecureRandom().nextInt(1 << AGE_BITS);

  /// @param timeout how long to retry a request while its shard is unavailable
  public Router(ShardMap map, Connections connections, Duration timeout) {
    this.map = map;
    this.connections = connections;
    this.timeout = timeout;
    this.outageAfter = timeout;
    this.leaders = new ConcurrentHashMap<>();
    this.leaderless = new LeaderlessShards();
  }

  /// Creates a router that shares another's state, and has its own timeout.
  Router(Router other, Duration timeout) {
    this.map = other.map;
    this.connections = other.connections;
    this.timeout = timeout;
    this.outageAfter = other.outageAfter;
    this.leaders = other.leaders;
    this.leaderless = other.leaderless;
  }

  boolean hasLeaderlessShard() {
    return !leaderless.isEmpty();
  }

  public ShardMap map() {
    return map;
  }

  /// Returns a timestamp for a transaction or view. Clock skew affects only fairness.
  long age() {
    Instant now = Instant.now();
    long micros = now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    return lastMicros.updateAndGet(last -> Math.max(last + 1, micros)) << AGE_BITS | mark;
  }

  RetryBackoff backoff() {
    return new RetryBackoff(timeout);
  }

  /// Runs idempotent work, and retries it while a shard that it needs is unavailable.
  ///
  /// @throws ProblemException `shard_unavailable`
  public <T extends @Nullable Object> T retry(Supplier<T> work) {
    RetryBackoff waiting = backoff();
    while (true) {
      try {
        return work.get();
      } catch (ProblemException e) {
        if (!RetryableErrors.isRetryable(e)) {
          throw e;
        }
        waiting.after(e);
      }
    }
  }

  /// Returns the routes to the owners of the given slots, or to all shards if null.
  List<Route> routes(@Nullable Set<Integer> slots) {
    List<Route> routes = map.routes(slots);
    if (routes == null) {
      amend(null);
      throw RetryableErrors.elsewhere("the cluster is waiting for all initial nodes to start");
    }
    return routes;
  }

  Route route(int slot) {
    return routes(Set.of(slot)).getFirst();
  }

  /// Sends a request to a shard's leader, without retrying.
  public <T> T ask(int shard, Request request, Class<T> reply) {
    try (ShardConnection connection = open(new Route(shard, Slots.NONE, 0))) {
      return connection.ask(request, reply);
    }
  }

  /// Sends requests to the owners of the given slots in parallel, with retries.
  <T> List<T> askOwners(
      @Nullable Set<Integer> slots, Function<Route, Request> request, Class<T> reply) {
    return retry(() -> askAll(routes(slots), request, reply));
  }

  <T> List<T> askAll(List<Route> routes, Function<Route, Request> request, Class<T> reply) {
    List<ShardConnection> opened = new ArrayList<>();
    try {
      routes.forEach(route -> opened.add(open(route)));
      return ShardConnection.askAll(
          opened, connection -> request.apply(connection.route()), reply, () -> {});
    } finally {
      opened.forEach(ShardConnection::close);
    }
  }

  /// Runs a function for several nodes in parallel, and returns its results by node name. Nodes
  /// that fail or do not respond in time are omitted.
  <T> Map<String, T> askNodes(List<Node> nodes, Duration wait, Function<Node, T> ask) {
    Map<String, T> results = new ConcurrentHashMap<>();
    CountDownLatch ended = new CountDownLatch(nodes.size());
    for (Node node : nodes) {
      Thread.startVirtualThread(
          () -> {
            try {
              results.put(node.name(), ask.apply(node));
            } catch (ProblemException e) {
              LOG.log(
                  System.Logger.Level.DEBUG, () -> "no response from " + node.name() + ": " + e);
            } finally {
              ended.countDown();
            }
          });
    }
    try {
      boolean _ = ended.await(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      throw RetryableErrors.cancelled();
    }
    return Map.copyOf(results);
  }

  /// Sends a request to a node, without retrying.
  <T> T ask(Node node, Request request, Class<T> reply) {
    return connections.ask(node.address(), request, reply);
  }

  /// Sends an event to the directory, without retrying, and brings the map up to date.
  ///
  /// @param event the event, or null to only refresh the map
  public void amend(@Nullable Event event) {
    ask(Shard.DIRECTORY, new Request.Propose(event, map.epoch(), true), Reply.Amended.class)
        .amendments()
        .forEach(map::apply);
  }

  /// Does the same as [#amend], with retries.
  public void amendWithRetry(@Nullable Event event) {
    retry(
        () -> {
          amend(event);
          return true;
        });
  }

  ShardConnection open(Route route) {
    String known = leaders.get(route.shard());
    return new ShardConnection(
        this, route, connections.open(known == null ? findLeader(route.shard()) : known));
  }

  /// Updates the cached leader and the map after a failed request.
  void failed(int shard, String address, ProblemException failure) {
    if (RetryableErrors.isUnknown(failure)
        || (RetryableErrors.isElsewhere(failure) && probe(address, shard) == null)) {
      leaders.remove(shard, address);
    }
  }

  /// A shard's leader and its response to a probe.
  private record Found(String address, Reply.Probed probed) {}

  /// Probes a node and applies the newer parts of its map. Returns null unless it leads the shard.
  private @Nullable Found probe(String address, int shard) {
    try {
      Reply.Probed probed =
          connections.ask(address, new Request.Probe(shard, map.epoch()), Reply.Probed.class);
      probed.amendments().forEach(map::apply);
      return probed.leads() ? new Found(address, probed) : null;
    } catch (ProblemException e) {
      if (!RetryableErrors.isUnknown(e)) {
        throw e;
      }
      return null;
    }
  }

  private String findLeader(int id) {
    Shard shard = map.shard(id);
    List<Node> holders =
        shard == null
            ? List.of()
            : shard.copies().stream()
                .flatMap(copy -> Stream.ofNullable(map.node(copy.node())))
                .toList();
    Found found = firstLeader(holders, id);
    if (found == null) {
      List<Node> others = new ArrayList<>(map.nodes());
      others.removeAll(holders);
      Collections.shuffle(others);
      found = firstLeader(others.subList(0, Math.min(STRANGERS, others.size())), id);
    }
    if (found == null) {
      ProblemException failure =
          RetryableErrors.elsewhere(
              (id == Shard.DIRECTORY ? "the shard directory" : "shard " + id)
                  + " has no leader among "
                  + holders.stream().map(Node::name).collect(Collectors.joining(", ")));
      throw id != Shard.DIRECTORY && leaderless.failed(id).compareTo(outageAfter) > 0
          ? new ProblemException(failure.problem().with(RetryBackoff.OUTAGE, true))
          : failure;
    }
    if (found.probed().isolatesShards() == null) {
      throw OutdatedNodes.rejection(found.address());
    }
    leaderless.found(id);
    leaders.put(id, found.address());
    return found.address();
  }

  /// Probes nodes in parallel and returns the leader, or null. Waits only briefly for an
  /// unresponsive node, because another node may be elected in the meantime.
  private @Nullable Found firstLeader(List<Node> nodes, int shard) {
    BlockingQueue<Optional<Found>> answers = new LinkedBlockingQueue<>();
    nodes.forEach(
        node ->
            Thread.startVirtualThread(
                () -> answers.add(Optional.ofNullable(probe(node.address(), shard)))));
    try {
      for (int i = 0; i < nodes.size(); i++) {
        Optional<Found> answer = answers.poll(i == 0 ? 1_000 : 250, TimeUnit.MILLISECONDS);
        if (answer == null) {
          return null;
        }
        if (answer.isPresent()) {
          return answer.get();
        }
      }
      return null;
    } catch (InterruptedException _) {
      throw RetryableErrors.cancelled();
    }
  }
}
