package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Transfer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The status of a cluster, as the directory sees it.
///
/// @param balances whether plans are applied automatically
/// @param shards one page of shards, sorted by id
/// @param next the first shard id of the next page, or null on the last page
/// @param underWay the number of shards that are being created, split, merged or moved
/// @param alerts the messages of the firing alerts, by the names in [#ALERTS]
public record Overview(
    long epoch,
    boolean balances,
    List<NodeSeen> nodes,
    List<ShardSeen> shards,
    @Nullable Integer next,
    int allShards,
    int underWay,
    Map<String, String> alerts) {
  public static final List<String> ALERTS =
      List.of("node", "copies", "leader", "room", "restore", "home");

  /// The status of a node.
  ///
  /// @param up whether it sent a heartbeat in the last few seconds
  /// @param bytes the total size of the shards that have a replica on it
  public record NodeSeen(Node node, boolean up, int copies, long bytes) {
    /// Returns the state as the admin API and the CLI show it.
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

  /// The status of a shard.
  ///
  /// @param leader the name of the leading node, or null if no leader has reported
  public record ShardSeen(
      Shard shard, @Nullable String leader, @Nullable Load load, @Nullable Transfer transfer) {
    /// Returns the state as the admin API and the CLI show it.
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
