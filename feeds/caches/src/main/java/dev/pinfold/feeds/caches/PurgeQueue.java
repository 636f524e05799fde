package dev.pinfold.feeds.caches;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/// The keys that wait to be purged, with a token bucket that limits their rate. If more keys wait
/// than the limit allows, the key of all responses replaces them, so the limit costs cache hits and
/// not freshness.
///
/// Safe for use by many threads.
final class PurgeQueue {
  private static final int WAITING_MAX = 2_000;
  private static final int BURST_SECONDS = 60;

  private final Set<String> waiting = new HashSet<>();
  private final String all;
  private final LongSupplier nanos;
  private final double perSecond;
  private final double burst;
  private double tokens;
  private long filledNanos;

  /// @param perHour the most keys in any hour, including a burst; 0 for no limit
  PurgeQueue(String all, long perHour, LongSupplier nanos) {
    this.all = all;
    this.nanos = nanos;
    this.perSecond = perHour / (3_600.0 + BURST_SECONDS);
    this.burst = Math.max(1, perSecond * BURST_SECONDS);
    this.tokens = burst;
    this.filledNanos = nanos.getAsLong();
  }

  synchronized void add(Collection<String> keys) {
    waiting.addAll(keys);
    if (waiting.size() > WAITING_MAX || waiting.contains(all)) {
      waiting.clear();
      waiting.add(all);
    }
  }

  /// Removes and returns the keys to purge now.
  synchronized List<String> take() {
    if (perSecond > 0) {
      long now = nanos.getAsLong();
      tokens = Math.min(burst, tokens + (now - filledNanos) / 1e9 * perSecond);
      filledNanos = now;
      if (tokens < 1) {
        return List.of();
      }
      if (waiting.size() > tokens) {
        add(List.of(all));
      }
      tokens -= waiting.size();
    }
    List<String> keys = List.copyOf(waiting);
    waiting.clear();
    return keys;
  }
}
