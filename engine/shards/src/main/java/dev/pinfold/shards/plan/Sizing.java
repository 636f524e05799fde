package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Slots;

/// What a cluster takes for so many bytes of documents and indexes.
///
/// @param copiesPerNode in the mean
/// @param memoryPerNode for those
/// @param directoryBytes of the map that each node has
/// @param repairSeconds from when a node counts as lost until its shards have all their copies
/// again
public record Sizing(
    long shards,
    long nodes,
    long copiesPerNode,
    long memoryPerNode,
    long directoryBytes,
    long repairSeconds) {
  /// What a node has unless it is told otherwise.
  public static final int COPIES_MAX = 64;

  public static final long COPY_MEMORY = 64 << 20;

  /// A shard has between half of the size at which it is split, and that.
  private static final double MEAN_SHARE = 0.75;

  /// Nodes are planned to be so full: the rest is for growth, compaction and the copies of lost
  /// ones.
  private static final double FILL = 0.6;

  /// What a copy takes beside its cache and its tables in memory, and the records of a map:
  /// docs/operations/sharding.md.
  private static final long COPY_OVERHEAD_BYTES = 16 << 20;
  private static final long SHARD_RECORD_BYTES = 350;
  private static final long NODE_RECORD_BYTES = 150;

  /// What is asked for.
  ///
  /// @param capacity of a node
  /// @param copiesMax on a node
  /// @param copyMemory that each is given
  /// @param streamRate bytes a second at which a copy is sent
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

  /// Whether there are slots enough for its shards.
  public boolean isPossible() {
    return shards <= Slots.ALL.size();
  }
}
