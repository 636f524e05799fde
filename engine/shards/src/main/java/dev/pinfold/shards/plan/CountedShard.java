package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Home;
import dev.pinfold.shards.map.Shard;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A shard with the facts that a plan looks up once. Hash lookups would otherwise dominate the
/// planner's scans of all shards.
///
/// @param sites the nodes of its replicas
/// @param region the nodes that may store its replicas
/// @param load the load measured for its current slots
/// @param bytes its size after the steps in progress
record CountedShard(
    Shard shard,
    List<Sites.Site> sites,
    Sites.Region region,
    @Nullable Home home,
    @Nullable Load load,
    long bytes) {

  /// Returns the space that one replica needs.
  long weight() {
    return bytes + Policy.COPY_BYTES;
  }

  boolean hasLostReplica() {
    for (Sites.Site site : sites) {
      if (site.node.lost()) {
        return true;
      }
    }
    return false;
  }
}
