package dev.pinfold.pins;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the replicas of one pin per failure domain. A peer's *path* lists its domains from the
/// widest to the narrowest; see [Topology.Pool#path]. Not thread-safe.
public final class Spread {

  private final Map<String, Integer> replicas = new HashMap<>();

  public void add(List<String> path) {
    path.forEach(domain -> replicas.merge(domain, 1, Integer::sum));
  }

  void remove(List<String> path) {
    path.forEach(domain -> replicas.merge(domain, -1, Integer::sum));
  }

  public int count(String domain) {
    return replicas.getOrDefault(domain, 0);
  }

  /// Returns whether a path shares no domain with a replica, so that no other path is better.
  public boolean isVacant(List<String> path) {
    return count(path, 0) == 0;
  }

  /// Returns a negative number if `first` is the better place for another replica.
  public int compare(List<String> first, List<String> second) {
    for (int level = 0; level < Math.max(first.size(), second.size()); level++) {
      int difference = count(first, level) - count(second, level);
      if (difference != 0) {
        return difference;
      }
    }
    return 0;
  }

  private int count(List<String> path, int level) {
    return level < path.size() ? count(path.get(level)) : 0;
  }
}
