package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Transfer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a cluster is, as its directory sees it.
///
/// @param balances whether plans are carried out by themselves
/// @param shards some of them, by id
/// @param next the id at which further ones begin; null if there are none
/// @param underWay how many shards come, go or move
/// @param alerts what needs somebody, by the names in [#ALERTS]
public record Overview(
    long epoch,
    boolean balances,
    List<NodeSeen> nodes,
    List<ShardSeen> shards,
    @Nullable Integer next,
    int allShards,
    int underWay,
    Map<String, String> alerts) {
  public static final List<String> ALERTS = List.of("node", "copies", "leader", "room");

  /// A node.
  ///
  /// @param up whether it was heard in the last seconds
  /// @param bytes of the shards that it has copies of
  public record NodeSeen(Node node, boolean up, int copies, long bytes) {
    /// The word for its state.
    public String state() {
      if (node.draining() && copies == 0) {
        return "drained";
      }
      if (!up) {
        return node.lost() ? "lost" : "silent";
      }
      return node.draining() ? "draining" : "up";
    }
  }

  /// A shard.
  ///
  /// @param leader the node; null if none has reported
  public record ShardSeen(
      Shard shard, @Nullable String leader, @Nullable Load load, @Nullable Transfer transfer) {
    /// What it does, in words.
    public String state() {
      if (shard.stage() != Shard.Stage.READY) {
        return "founding";
      }
      if (transfer != null) {
        return (transfer.source() == shard.id()
                ? "giving to " + transfer.target()
                : "taking from " + transfer.source())
            + ": "
            + transfer.step().name().toLowerCase(Locale.ROOT);
      }
      return shard.isMoving() ? "moving" : "ready";
    }
  }
}
