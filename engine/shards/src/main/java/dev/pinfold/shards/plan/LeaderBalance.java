package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Plans leadership transfers that even out the number of shards that each node leads.
public final class LeaderBalance {

  /// A transfer of a shard's leadership from one node to another.
  public record Move(int shard, String from, String to) {}

  private LeaderBalance() {}

  /// Returns at most one transfer from each node. Each goes to a node that leads at least two
  /// shards fewer, so repeated plans end.
  ///
  /// @param leaders the leading node by shard id; other shards are ignored
  public static List<Move> plan(ShardMap map, Map<Integer, String> leaders) {
    Map<String, Integer> led = new HashMap<>();
    leaders.values().forEach(node -> led.merge(node, 1, Integer::sum));
    Set<String> giving = new HashSet<>();
    List<Move> moves = new ArrayList<>();
    for (Shard shard : map.owners()) {
      String from = leaders.get(shard.id());
      if (from == null
          || giving.contains(from)
          || shard.isMoving()
          || map.transferOf(shard.id()) != null) {
        continue;
      }
      shard.copies().stream()
          .map(Copy::node)
          .filter(node -> Objects.requireNonNull(map.node(node)).isUsable())
          .min(Comparator.comparing(node -> led.getOrDefault(node, 0)))
          .filter(to -> led.getOrDefault(to, 0) + 2 <= led.getOrDefault(from, 0))
          .ifPresent(
              to -> {
                led.merge(from, -1, Integer::sum);
                led.merge(to, 1, Integer::sum);
                giving.add(from);
                moves.add(new Move(shard.id(), from, to));
              });
    }
    return moves;
  }
}
