package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Slots;

/// A capacity estimate for a cluster that stores a given amount of documents and indexes.
///
/// @param copiesPerNode the mean number of replicas per node
/// @param memoryPerNode the memory that those replicas need, in bytes
/// @param directoryBytes the size of the shard map, which every node stores
/// @param repairSeconds the time from declaring a node lost until its shards are fully replicated
///     again
public record Sizing(
    long shards,
    long nodes,
    long copiesPerNode,
    long memoryPerNode,
    long directoryBytes,
    long repairSeconds) {
  /// The default replica limit per node and the default memory per replica.
  public static final int COPIES_MAX = 64;

  public static final long COPY_MEMORY = 64 << 20;

  /// A shard's size is between half the split size and the split size.
  private static final double MEAN_SHARE = 0.75;

  /// The planned disk utilization. The rest is reserved for growth, compaction and the replicas of
  /// lost nodes.
  private static final double FILL = 0.6;

  /// The memory of a replica beyond its cache and memtables, and the sizes of map records. See
  /// docs/operations/sharding.md.
  private static final long COPY_OVERHEAD_BYTES = 16 << 20;
  private static final long SHARD_RECORD_BYTES = 350;
  private static final long NODE_RECORD_BYTES = 150;

  /// The inputs of an estimate.
  ///
  /// @param capacity the capacity of a node in bytes
  /// @param copiesMax the maximum number of replicas per node
  /// @param copyMemory the memory per replica in bytes
  /// @param streamRate the rate at which a replica is copied, in bytes per second
  public record Demand(
      double bytes,
      Policy policy,
      double capacity,
      int copiesMax,
      long copyMemory,
      double streamRate) {}

  public static Sizing of(Demand demand) {
    Policy policy = demand.policy();
    double bySize = Math.ceil(demand.bytes() / (MEAN_SHARE * policy.splitBytes()));
    long nodes =
        (long)
            Math.max(
                policy.copies(),
                Math.ceil(
                    policy.copies()
                        * Math.max(demand.bytes() / demand.capacity(), bySize / demand.copiesMax())
                        / FILL));
    long shards = (long) Math.max(bySize, 2.0 * nodes);
    long copies = Math.ceilDiv(shards * policy.copies(), nodes);
    long rounds =
        Math.ceilDiv(copies, Math.clamp((nodes - 1) * policy.movesPerNode(), 1, policy.movesMax()));
    return new Sizing(
        shards,
        nodes,
        copies,
        copies * (demand.copyMemory() + COPY_OVERHEAD_BYTES),
        shards * SHARD_RECORD_BYTES + nodes * NODE_RECORD_BYTES,
        (long) Math.ceil(rounds * demand.bytes() / shards / demand.streamRate()));
  }

  /// Returns whether there are enough slots for the estimated number of shards.
  public boolean isPossible() {
    return shards <= Slots.ALL.size();
  }
}
