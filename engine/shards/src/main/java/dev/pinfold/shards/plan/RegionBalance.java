package dev.pinfold.shards.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Chooses the regions of the shards without a home: by the operator's shares, or else in
/// proportion to the regions' capacity.
///
/// Not thread-safe.
final class RegionBalance {
  private final List<Sites.Region> regions;
  private final Map<String, Integer> shares;
  private final double leastGain;
  private final double mean;

  /// @param regions the regions that can store shards now. The shares of others are ignored
  RegionBalance(List<Sites.Region> regions, Map<String, Integer> shares, double leastGain) {
    this.regions = regions;
    this.shares = shares;
    this.leastGain = leastGain;
    this.mean =
        regions.stream().mapToDouble(this::used).sum()
            / regions.stream().mapToDouble(this::size).sum();
  }

  private double used(Sites.Region region) {
    return shares.isEmpty() ? region.weight : region.weightWithoutHome;
  }

  private double size(Sites.Region region) {
    return shares.isEmpty() ? region.capacity : shares.getOrDefault(region.name, 0);
  }

  private double load(Sites.Region region, long more) {
    return size(region) == 0 ? Double.POSITIVE_INFINITY : (used(region) + more) / size(region);
  }

  /// Returns the region to which a shard should move and accounts for the move, or returns null.
  ///
  /// @param weight the weight of all replicas of the shard
  Sites.@Nullable Region move(Sites.Region from, long weight) {
    if (load(from, 0) <= mean) {
      return null;
    }
    double limit = load(from, 0) * (1 - leastGain);
    double bound = shares.isEmpty() ? Math.min(mean, limit) : limit;
    Sites.Region to =
        regions.stream()
            .filter(region -> load(region, weight) < bound)
            .filter(region -> region.fillWith(weight) <= Policy.FILL_MAX)
            .min(Comparator.comparingDouble(region -> load(region, weight)))
            .orElse(null);
    if (to != null) {
      from.add(-weight, false);
      to.add(weight, false);
    }
    return to;
  }
}
