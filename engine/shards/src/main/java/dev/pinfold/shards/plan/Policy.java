package dev.pinfold.shards.plan;

import java.time.Duration;

/// The planner's thresholds and limits.
///
/// @param copies the number of replicas per shard
/// @param splitBytes the size at which a shard is split; two shards are merged below a quarter of
///     it
/// @param hotRate the requests per second at which a shard is split; shards are merged only below
///     an eighth of it
/// @param movesPerNode the maximum number of concurrent replica moves to one node
/// @param movesMax the maximum number of concurrent replica moves in the cluster
/// @param leastGain the minimum fraction by which a move must lower the utilization of the fuller
///     node
/// @param pause how long after a change a shard may be moved for balance
/// @param mergePause how long after a change a shard may be merged
public record Policy(
    int copies,
    long splitBytes,
    double hotRate,
    int movesPerNode,
    int movesMax,
    double leastGain,
    Duration pause,
    Duration mergePause) {
  public static final Policy DEFAULT =
      new Policy(3, 32L << 30, 5_000, 2, 1_000, 0.05, Duration.ofMinutes(10), Duration.ofDays(1));

  /// The fixed cost of a replica in addition to its documents: its Raft log and its memory.
  static final long COPY_BYTES = 64 << 20;

  /// The fraction of its capacity up to which a node receives replicas.
  static final double FILL_MAX = 0.85;
}
