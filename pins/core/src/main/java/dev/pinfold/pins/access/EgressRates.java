package dev.pinfold.pins.access;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One server's token buckets for the owners' rate limits. Responses are slowed down to the limit,
/// and new requests are rejected while the backlog is long.
///
/// Thread-safe.
final class EgressRates {
  private static final long BURST_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long BACKLOG_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  /// @param full the time at which the bucket is full again
  private record Bucket(long bytesPerSecond, long full) {}

  private final LongSupplier nanos;
  private final Map<Integer, Bucket> buckets = new ConcurrentHashMap<>();

  EgressRates(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Deducts sent bytes, and returns the nanoseconds to wait before sending more.
  long deduct(int owner, long bytesPerSecond, long bytes) {
    if (bytesPerSecond == 0) {
      return 0;
    }
    long now = nanos.getAsLong();
    long cost = (long) (bytes * 1e9 / bytesPerSecond);
    Bucket bucket =
        buckets.compute(
            owner,
            (_, old) -> new Bucket(bytesPerSecond, now + debt(old, bytesPerSecond, now) + cost));
    return Math.max(0, debt(bucket, bytesPerSecond, now) - BURST_NANOS);
  }

  /// Returns the time until an owner's next request is admitted.
  Duration excess(int owner, long bytesPerSecond) {
    return bytesPerSecond == 0
        ? Duration.ZERO
        : Duration.ofNanos(
            Math.max(
                0,
                debt(buckets.get(owner), bytesPerSecond, nanos.getAsLong())
                    - BURST_NANOS
                    - BACKLOG_NANOS_MAX));
  }

  /// Returns the time to refill a bucket at the given rate, which may have changed.
  private static long debt(@Nullable Bucket bucket, long bytesPerSecond, long now) {
    return bucket == null
        ? 0
        : (long)
            (Math.max(0, bucket.full() - now)
                * ((double) bucket.bytesPerSecond() / bytesPerSecond));
  }

  void removeFull() {
    long now = nanos.getAsLong();
    buckets.values().removeIf(bucket -> bucket.full() - now < 0);
  }
}
