package dev.pinfold.pins.documents;

import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.rules.Change;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/// Keeps the [digests][dev.pinfold.pins.PinStore#digests] of the peers in memory, which is enough
/// because one store object makes all changes. They start at a random value, so each agent
/// compares all its pins once after a restart or failover.
///
/// Thread-safe.
final class DigestTable {

  private final SecureRandom random = new SecureRandom();
  private final Map<String, AtomicLongArray> peers = new ConcurrentHashMap<>();
  private volatile long start = random.nextLong();

  /// Adds a committed change.
  void add(Change change) {
    PinDigests.differences(
        change.before(),
        change.after(),
        (peer, bucket, delta) ->
            peers
                .computeIfAbsent(peer, _ -> new AtomicLongArray(PinDigests.BUCKETS))
                .addAndGet(bucket, delta));
  }

  /// Changes all digests, after a write whose effect is not added.
  void invalidate() {
    start = random.nextLong();
  }

  List<Long> of(String peer) {
    AtomicLongArray sums = peers.get(peer);
    long base = start;
    return IntStream.range(0, PinDigests.BUCKETS)
        .mapToObj(bucket -> base + (sums == null ? 0 : sums.get(bucket)))
        .toList();
  }
}
