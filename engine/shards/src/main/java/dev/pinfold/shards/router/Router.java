package dev.pinfold.shards.router;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the leaders of shards, and keeps a map as fresh as requests need it.
///
/// Safe for use by many threads.
public final class Router {
  /// So many nodes without a copy are asked too when no leader is found: their maps may be newer.
  private static final int STRANGERS = 3;

  private static final int AGE_BITS = 11;

  private final ShardMap map;
  private final Connections connections;
  private final Duration patience;
  private final Map<Integer, String> leaders = new ConcurrentHashMap<>();
  private final AtomicLong lastMicros = new AtomicLong();
  private final int mark = new SecureRandom().nextInt(1 << AGE_BITS);

  /// @param patience for how long a request is made again while its shard cannot take it
  public Router(ShardMap map, Connections connections, Duration patience) {
    this.map = map;
    this.connections = connections;
    this.patience = patience;
  }

  public ShardMap map() {
    return map;
  }

  /// The timestamp of a transaction or a view. Clocks that differ cost fairness, and nothing else.
  long age() {
    Instant now = Instant.now();
    long micros = now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    return lastMicros.updateAndGet(last -> Math.max(last + 1, micros)) << AGE_BITS | mark;
  }

  Patience patience() {
    return new Patience(patience);
  }

  /// Does what may be done twice, until the shards that it needs take it.
  ///
  /// @throws ProblemException `shard_unavailable`
  public <T extends @Nullable Object> T insist(Supplier<T> work) {
    Patience waiting = patience();
    while (true) {
      try {
        return work.get();
      } catch (ProblemException e) {
        if (!Refusals.isPassing(e)) {
          throw e;
        }
        waiting.after(e);
      }
    }
  }

  /// The routes to the owners of some slots, or of all.
  List<Route> routes(@Nullable Set<Integer> slots) {
    List<Route> routes = map.routes(slots);
    if (routes == null) {
      amend(null);
      throw Refusals.elsewhere("the cluster begins when all its first nodes have started");
    }
    return routes;
  }

  Route route(int slot) {
    return routes(Set.of(slot)).getFirst();
  }

  /// Asks the leader of a shard, once.
  public <T> T ask(int shard, Request request, Class<T> reply) {
    try (Leg leg = open(new Route(shard, Slots.NONE, 0))) {
      return leg.ask(request, reply);
    }
  }

  /// Asks the owners of some slots at once, until they answer.
  <T> List<T> askOwners(
      @Nullable Set<Integer> slots, Function<Route, Request> request, Class<T> reply) {
    return insist(() -> askAll(routes(slots), request, reply));
  }

  <T> List<T> askAll(List<Route> routes, Function<Route, Request> request, Class<T> reply) {
    List<Leg> legs = new ArrayList<>();
    try {
      routes.forEach(route -> legs.add(open(route)));
      return Leg.askAll(legs, leg -> request.apply(leg.route()), reply, () -> {});
    } finally {
      legs.forEach(Leg::close);
    }
  }

  /// Tells the directory, once. The map has all its amendments then.
  ///
  /// @param event null to read only
  public void amend(@Nullable Event event) {
    ask(Shard.DIRECTORY, new Request.Propose(event, map.epoch()), Reply.Amended.class)
        .amendments()
        .forEach(map::apply);
  }

  /// Likewise, until it has answered.
  public void insistOn(@Nullable Event event) {
    insist(
        () -> {
          amend(event);
          return true;
        });
  }

  Leg open(Route route) {
    String known = leaders.get(route.shard());
    return new Leg(
        this, route, connections.open(known == null ? findLeader(route.shard()) : known));
  }

  /// Learns from a failure where the next request should go.
  void failed(int shard, String address, ProblemException failure) {
    if (Refusals.isUnknown(failure) || (Refusals.isElsewhere(failure) && !leads(address, shard))) {
      leaders.remove(shard, address);
    }
  }

  /// Asks a node, and takes what is newer in its map.
  private boolean leads(String address, int shard) {
    try {
      Reply.Probed probed =
          connections.ask(address, new Request.Probe(shard, map.epoch()), Reply.Probed.class);
      probed.amendments().forEach(map::apply);
      return probed.leads();
    } catch (ProblemException e) {
      if (!Refusals.isUnknown(e)) {
        throw e;
      }
      return false;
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
    String found = firstLeader(holders, id);
    if (found == null) {
      List<Node> others = new ArrayList<>(map.nodes());
      others.removeAll(holders);
      Collections.shuffle(others);
      found = firstLeader(others.subList(0, Math.min(STRANGERS, others.size())), id);
    }
    if (found == null) {
      throw Refusals.elsewhere(
          (id == Shard.DIRECTORY ? "the directory" : "shard " + id)
              + " has no leader among "
              + holders.stream().map(Node::name).collect(Collectors.joining(", ")));
    }
    leaders.put(id, found);
    return found;
  }

  /// Asks nodes at once. One that is silent is not waited for long, as others may be elected
  /// meanwhile.
  private @Nullable String firstLeader(List<Node> nodes, int shard) {
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    nodes.forEach(
        node ->
            Thread.startVirtualThread(
                () -> answers.add(leads(node.address(), shard) ? node.address() : "")));
    try {
      for (int i = 0; i < nodes.size(); i++) {
        String answer = answers.poll(i == 0 ? 1_000 : 250, TimeUnit.MILLISECONDS);
        if (answer == null || !answer.isEmpty()) {
          return answer;
        }
      }
      return null;
    } catch (InterruptedException _) {
      throw Refusals.cancelled();
    }
  }
}
