package dev.pinfold.shards.plan;

import java.time.Duration;

/// What the planner goes by.
///
/// @param copies of each shard
/// @param splitBytes from which a shard is split; two are merged below a quarter of that
/// @param hotRate requests a second from which a shard is split, likewise
/// @param movesPerNode copies that may be on their way to one node
/// @param movesMax and in the whole cluster
/// @param leastGain by which share a move must lessen the fill of the fuller of its nodes
/// @param pause before a shard that has changed is moved for balance
/// @param mergePause and before it is merged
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

  /// What a copy counts beside its documents: its log, and the memory that it takes.
  static final long COPY_BYTES = 64 << 20;

  /// To which share of its capacity a node is given copies.
  static final double FILL_MAX = 0.85;
}
