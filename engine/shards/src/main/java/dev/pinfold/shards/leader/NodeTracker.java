package dev.pinfold.shards.leader;

import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Home;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.RegionRules;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.plan.RegionOverview;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks node liveness and shard load from the heartbeats that the directory leader receives. The
/// state is in memory only: a new leader rebuilds it from heartbeats within a second.
///
/// Safe for use by many threads.
final class NodeTracker {
  /// A node counts as down after this time without a heartbeat.
  private static final Duration SILENCE = Duration.ofSeconds(5);

  private static final int NAMED_MAX = 10;

  private final long begun = System.nanoTime();
  private final Map<String, Long> heard = new ConcurrentHashMap<>();
  private final Map<String, Double> pressures = new ConcurrentHashMap<>();

  private final Map<Integer, Load> loads = new ConcurrentHashMap<>();
  private final Map<Integer, Map.Entry<String, Long>> leaders = new ConcurrentHashMap<>();

  /// The number of responsive voters by shard. A shard with no report counts as under-replicated.
  /// Operators check this before they stop a node.
  private final Map<Integer, Integer> voters = new ConcurrentHashMap<>();

  /// The voter counts in each node's last heartbeat.
  private final Map<String, Map<Integer, Integer>> counted = new ConcurrentHashMap<>();

  void note(Request.Heartbeat beat) {
    long now = System.nanoTime();
    heard.put(beat.node(), now);
    Map<Integer, Integer> before = counted.put(beat.node(), beat.voters());
    if (before != null) {
      // The node no longer leads these shards and may have lost its disk, so drop its counts.
      before.keySet().stream()
          .filter(shard -> !beat.voters().containsKey(shard))
          .forEach(voters::remove);
    }
    voters.putAll(beat.voters());
    if (beat.pressure() > 0) {
      pressures.put(beat.node(), beat.pressure());
    } else {
      pressures.remove(beat.node());
    }
    for (Load load : beat.loads()) {
      loads.put(load.shard(), load);
      leaders.put(load.shard(), Map.entry(beat.node(), now));
    }
  }

  /// Drops the state of shards that are no longer in the map, and the disk pressure of nodes that
  /// are down.
  void trim(ShardMap map) {
    loads.keySet().removeIf(shard -> map.shard(shard) == null);
    leaders.keySet().retainAll(loads.keySet());
    voters.keySet().removeIf(shard -> map.shard(shard) == null);
    pressures.keySet().removeIf(node -> !isUp(node));
  }

  Duration silence(String node) {
    return Duration.ofNanos(System.nanoTime() - heard.getOrDefault(node, begun));
  }

  boolean isUp(String node) {
    return heard.containsKey(node) && !isSilent(node);
  }

  boolean isSilent(String node) {
    return silence(node).compareTo(SILENCE) > 0;
  }

  /// Returns whether every running node has had time to send a heartbeat.
  boolean isComplete() {
    return System.nanoTime() - begun > SILENCE.toNanos() / 2;
  }

  Map<Integer, Load> loads() {
    return loads;
  }

  Map<String, Double> pressures() {
    return Map.copyOf(pressures);
  }

  /// Returns the leading node of each shard whose replicas are all responsive, by shard id.
  Map<Integer, String> healthyLeaders(ShardMap map) {
    Map<Integer, String> healthy = new TreeMap<>();
    for (Shard shard : map.owners()) {
      String leader = leader(shard, "");
      if (leader != null
          && voters.getOrDefault(shard.id(), 0) == shard.copies().size()
          && shard.copies().stream().allMatch(copy -> isUp(copy.node()))) {
        healthy.put(shard.id(), leader);
      }
    }
    return healthy;
  }

  /// Returns whether no node has recently reported that it leads a shard.
  boolean lacksLeader(Shard shard) {
    return System.nanoTime() - begun > SILENCE.toNanos() && leader(shard, "") == null;
  }

  private @Nullable String leader(Shard shard, String self) {
    Map.Entry<String, Long> last = leaders.get(shard.id());
    return shard.id() == Shard.DIRECTORY
        ? self
        : last == null || System.nanoTime() - last.getValue() > SILENCE.toNanos()
            ? null
            : last.getKey();
  }

  /// @param self the name of the node that leads the directory
  Overview overview(ShardMap map, String self, Steering steering, Request.Survey survey) {
    List<Shard> shards = map.shards();
    List<Overview.NodeSeen> nodes =
        map.nodes().stream()
            .map(
                node -> {
                  List<Shard> held = map.shardsOn(node.name());
                  return new Overview.NodeSeen(
                      node,
                      !isSilent(node.name()),
                      held.size(),
                      held.stream()
                          .flatMap(shard -> Stream.ofNullable(loads.get(shard.id())))
                          .mapToLong(Load::allBytes)
                          .sum());
                })
            .toList();
    List<Shard> rest =
        shards.stream()
            .filter(shard -> shard.id() >= survey.from())
            .sorted(Comparator.comparingInt(Shard::id))
            .toList();
    List<Overview.ShardSeen> seen =
        rest.stream()
            .limit(survey.limit())
            .map(
                shard ->
                    new Overview.ShardSeen(
                        shard,
                        leader(shard, self),
                        loads.get(shard.id()),
                        map.transferOf(shard.id())))
            .toList();
    int underWay =
        (int)
            shards.stream()
                .filter(
                    shard ->
                        shard.isMoving()
                            || shard.stage() != Shard.Stage.READY
                            || map.transferOf(shard.id()) != null)
                .count();
    return new Overview(
        map.epoch(),
        steering.balances(),
        nodes,
        seen,
        seen.size() < rest.size() ? rest.get(seen.size()).id() : null,
        shards.size() - 1,
        underWay,
        alerts(map, steering));
  }

  Map<String, String> alerts(ShardMap map, Steering steering) {
    Map<String, String> alerts = new LinkedHashMap<>();
    List<Shard> ready =
        map.shards().stream().filter(shard -> shard.stage() == Shard.Stage.READY).toList();
    int wanted = Math.min(steering.policy().copies(), map.nodes().size());
    alert(
        alerts,
        "node",
        "unresponsive nodes: ",
        map.nodes().stream().map(Node::name).filter(this::isSilent));
    alert(
        alerts,
        "copies",
        "IDs of under-replicated shards: ",
        ready.stream()
            .filter(
                shard ->
                    shard.copies().stream()
                                .filter(
                                    copy ->
                                        copy.role() == Copy.Role.VOTING && !isSilent(copy.node()))
                                .count()
                            < wanted
                        || voters.getOrDefault(shard.id(), 0) < wanted)
            .map(Shard::id));
    alert(
        alerts,
        "leader",
        "shards without a leader: ",
        ready.stream().filter(this::lacksLeader).map(Shard::id));
    alert(
        alerts,
        "room",
        "writes are throttled because these nodes are nearly full: ",
        pressures.keySet().stream().sorted());
    alert(alerts, "home", "", homeProblems(map, steering.policy().copies()).stream());
    return alerts;
  }

  private List<String> homeProblems(ShardMap map, int copies) {
    List<String> problems = new ArrayList<>();
    for (RegionOverview.HomeStatus status :
        RegionOverview.homes(map, Map.of(), this::lacksLeader)) {
      Home home = status.home();
      long usable =
          map.nodes().stream()
              .filter(node -> node.isUsable() && node.region().equals(home.region()))
              .count();
      if (usable < copies) {
        problems.add(
            "home "
                + home.name()
                + " cannot keep all its replicas, because "
                + new RegionRules(map, copies).tooSmall(home.region(), usable));
      }
      if (home.ready() && status.outside() > 0) {
        problems.add("home " + home.name() + " has replicas outside region " + home.region());
      }
    }
    return problems;
  }

  private static void alert(
      Map<String, String> alerts, String name, String words, Stream<?> concerned) {
    List<String> all = concerned.map(Object::toString).toList();
    if (!all.isEmpty()) {
      alerts.put(
          name,
          words
              + String.join(", ", all.subList(0, Math.min(NAMED_MAX, all.size())))
              + (all.size() > NAMED_MAX ? " and " + (all.size() - NAMED_MAX) + " more" : ""));
    }
  }
}
