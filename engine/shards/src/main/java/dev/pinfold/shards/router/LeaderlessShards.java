package dev.pinfold.shards.router;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The shards for which a router has recently found no leader.
///
/// Safe for use by many threads.
final class LeaderlessShards {
  /// A shard is forgotten after this time without a failed search, because it may have recovered.
  private static final long KEPT_NANOS = Duration.ofSeconds(10).toNanos();

  /// The times of the first and the last failed search.
  private record Outage(long first, long last) {
    boolean isForgotten() {
      return System.nanoTime() - last > KEPT_NANOS;
    }
  }

  private final Map<Integer, Outage> outages = new ConcurrentHashMap<>();

  /// Records a failed search, and returns how long the shard has had no leader.
  Duration failed(int shard) {
    long now = System.nanoTime();
    Outage outage =
        outages.compute(
            shard,
            (_, known) ->
                new Outage(known == null || known.isForgotten() ? now : known.first(), now));
    return Duration.ofNanos(now - outage.first());
  }

  void found(int shard) {
    outages.remove(shard);
  }

  boolean isEmpty() {
    outages.values().removeIf(Outage::isForgotten);
    return outages.isEmpty();
  }
}
