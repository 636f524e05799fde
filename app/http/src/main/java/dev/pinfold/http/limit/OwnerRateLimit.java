package dev.pinfold.http.limit;

import dev.pinfold.http.auth.Principal;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/// A token bucket rate limiter per owner. A bucket refills at the owner's rate and holds two
/// seconds' worth of requests, but at least one.
/// Only the `ownersMax` most recently active owners are tracked. An evicted owner returns with a
/// full bucket, which makes a difference only if more owners than that are active within one refill
/// time.
public final class OwnerRateLimit {

  private static final double BURST_SECONDS = 2;

  /// Stores the token buckets.
  @FunctionalInterface
  public interface Buckets {
    /// Takes one token from a bucket. Returns 0 on success, otherwise the seconds until one is
    /// available.
    double take(String owner, double perSecond, double burst);
  }

  private final ToDoubleFunction<Principal> perSecond;
  private final Buckets buckets;

  /// Creates a limiter that is local to this process.
  /// @param perSecond returns an owner's sustained rate; 0 for unlimited
  /// @param nanoClock a monotonic clock such as [System#nanoTime]
  public OwnerRateLimit(
      ToDoubleFunction<Principal> perSecond, int ownersMax, LongSupplier nanoClock) {
    this(perSecond, new Own(ownersMax, nanoClock));
  }

  public OwnerRateLimit(ToDoubleFunction<Principal> perSecond, Buckets buckets) {
    this.perSecond = perSecond;
    this.buckets = buckets;
  }

  /// Returns a limiter that shares these buckets but uses other rates.
  public OwnerRateLimit at(ToDoubleFunction<Principal> rates) {
    return new OwnerRateLimit(rates, buckets);
  }

  /// Takes one token for `principal`. Returns 0 on success, otherwise the seconds until one is
  /// available, rounded up.
  public long secondsUntilAllowed(Principal principal) {
    double rate = perSecond.applyAsDouble(principal);
    return rate <= 0
        ? 0
        : (long)
            Math.ceil(buckets.take(principal.owner(), rate, Math.max(1, rate * BURST_SECONDS)));
  }

  private static final class Own implements Buckets {
    private record Level(double tokens, long nanos) {}

    private final SequencedMap<String, Level> levels = new LinkedHashMap<>();
    private final int ownersMax;
    private final LongSupplier nanoClock;

    Own(int ownersMax, LongSupplier nanoClock) {
      if (ownersMax < 1) {
        throw new IllegalArgumentException("ownersMax must be positive");
      }
      this.ownersMax = ownersMax;
      this.nanoClock = nanoClock;
    }

    @Override
    public synchronized double take(String owner, double perSecond, double burst) {
      long now = nanoClock.getAsLong();
      Level last = levels.get(owner);
      double tokens =
          last == null
              ? burst
              : Math.min(burst, last.tokens + (now - last.nanos) / 1e9 * perSecond);
      levels.putLast(owner, new Level(tokens >= 1 ? tokens - 1 : tokens, now));
      if (levels.size() > ownersMax) {
        levels.pollFirstEntry();
      }
      return tokens >= 1 ? 0 : (1 - tokens) / perSecond;
    }
  }
}
