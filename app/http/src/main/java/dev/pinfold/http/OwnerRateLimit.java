package dev.pinfold.http;

import dev.pinfold.http.auth.Principal;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/// How often each owner may ask: a bucket that fills by the owner's rate, and holds what comes in
/// within two seconds, at least one request.
///
/// It remembers the `ownersMax` owners that asked last. One that is forgotten has a full bucket
/// when it comes back, which is what it would have had anyway unless more owners than that ask
/// within one filling time.
public final class OwnerRateLimit {

  private static final double BURST_SECONDS = 2;

  /// Where the buckets are.
  @FunctionalInterface
  public interface Buckets {
    /// Takes a request from a bucket and returns 0, or the seconds until there is one.
    double take(String owner, double perSecond, double burst);
  }

  private final ToDoubleFunction<Principal> perSecond;
  private final Buckets buckets;

  /// A limit of this process.
  ///
  /// @param perSecond how often an owner may ask in the long run; 0 for any number
  /// @param nanoClock a clock such as [System#nanoTime]
  public OwnerRateLimit(
      ToDoubleFunction<Principal> perSecond, int ownersMax, LongSupplier nanoClock) {
    this(perSecond, new Own(ownersMax, nanoClock));
  }

  public OwnerRateLimit(ToDoubleFunction<Principal> perSecond, Buckets buckets) {
    this.perSecond = perSecond;
    this.buckets = buckets;
  }

  /// A limit on the same buckets that finds the rates in another way.
  public OwnerRateLimit at(ToDoubleFunction<Principal> rates) {
    return new OwnerRateLimit(rates, buckets);
  }

  /// Takes one request from the bucket of `principal` and returns 0, or the seconds after which
  /// there will be one, rounded up.
  long secondsUntilAllowed(Principal principal) {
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
        throw new IllegalArgumentException("A rate limit remembers somebody");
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
