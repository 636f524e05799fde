package dev.pinfold.shards.leader;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The active users of the shards that a node leads. Each hash tag counts as one user.
///
/// Safe for use by many threads.
public final class ActiveUsers {
  private final Map<Integer, TagSketch> sketches = new ConcurrentHashMap<>();

  ActiveUsers() {}

  void register(int shard, TagSketch sketch) {
    sketches.put(shard, sketch);
  }

  void unregister(int shard, TagSketch sketch) {
    sketches.remove(shard, sketch);
  }

  /// Returns the estimated number of users in the last day, by shard id.
  public Map<Integer, Long> byShard() {
    Map<Integer, Long> estimates = new HashMap<>();
    sketches.forEach((shard, sketch) -> estimates.put(shard, sketch.estimate()));
    return estimates;
  }
}
