package dev.pinfold.pins.background;

import dev.pinfold.base.Interval;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Slows background work down in favor of clients. It computes the rests between steps, and
/// divides a step into short bursts while clients write: on a small machine, requests queue up for
/// as long as a step occupies a core.
///
/// Thread-safe.
public final class Pacer {

  /// The kinds of steps after which a task rests.
  public enum Work {
    /// A scan that has changed nothing. It uses a tenth of one thread.
    SCAN(9, 0),
    /// The start of copies for a repair or a drain. Without clients, it uses a quarter of one
    /// thread. Each copy causes several commits that compete with requests.
    REPAIR(3, 40),
    /// The start of other copies.
    MOVE(3, 80),
    /// Work without a rest.
    URGENT(0, 0);

    /// The rest relative to the step.
    private final int rest;

    /// The additional rest while a client's write is always in flight.
    private final int yielded;

    Work(int rest, int yielded) {
      this.rest = rest;
      this.yielded = yielded;
    }
  }

  /// Limits a long scan to the first fifth of each second, so that other tasks keep their pace.
  public static final class Budget {

    private final Interval second;
    private final Interval share;

    public Budget(InstantSource clock) {
      this.second = new Interval(clock, Duration.ofSeconds(1));
      this.share = new Interval(clock, Duration.ofMillis(200));
    }

    boolean isAvailable() {
      if (second.take()) {
        share.restart();
      }
      return !share.isDue();
    }
  }

  /// The peers of a step respond at the same time, which delays requests.
  private static final int TARGETS_UNDER_LOAD = 6;

  private static final double LOAD_MIN = 0.02;

  /// Together with [#YIELD_NANOS_MAX], guarantees progress under any load.
  private static final long REST_NANOS_MAX = Duration.ofMillis(50).toNanos();

  private static final long YIELD_NANOS_MAX = Duration.ofMillis(300).toNanos();
  private static final long SAMPLE_NANOS = Duration.ofMillis(500).toNanos();
  private static final long BURST_NANOS = Duration.ofMillis(1).toNanos();

  /// About as many pins as a store reads in one burst.
  private static final int BURST_ITEMS = 32;

  private final LongSupplier requestNanos;
  private long sampledAt;
  private long sampledNanos;

  /// The share of the time that the store has recently spent on clients' writes, at most 1.
  private volatile double load;

  private volatile long burstStart;

  /// @param requestNanos returns the total duration of clients' writes
  /// @param now the value of [System#nanoTime], as are the other times
  public Pacer(LongSupplier requestNanos, long now) {
    this.requestNanos = requestNanos;
    this.sampledAt = now;
    this.burstStart = now;
  }

  /// Returns a pacer that sees no clients.
  public static Pacer unloaded() {
    return new Pacer(() -> 0, 0);
  }

  /// Returns whether clients have been writing recently.
  public boolean isLoaded() {
    return load >= LOAD_MIN;
  }

  /// Returns the most peers that one step may assign copies to. Larger steps cost less per copy.
  public int targetsPerStep() {
    return isLoaded() ? TARGETS_UNDER_LOAD : Integer.MAX_VALUE;
  }

  /// Measures the load, and returns the rest that follows a step.
  public synchronized Duration restAfter(Work work, long start, long end) {
    if (end - sampledAt >= SAMPLE_NANOS) {
      long total = requestNanos.getAsLong();
      load = Math.min(1, (double) (total - sampledNanos) / (double) (end - sampledAt));
      sampledNanos = total;
      sampledAt = end;
    }
    long nanos = end - start;
    return Duration.ofNanos(
        Math.min(REST_NANOS_MAX, work.rest * nanos)
            + Math.min(YIELD_NANOS_MAX, (long) (load * (double) nanos * work.yielded)));
  }

  /// Rests if clients are writing and the current burst is over.
  public void pause() {
    if (isLoaded() && System.nanoTime() - burstStart >= BURST_NANOS) {
      LockSupport.parkNanos(3 * BURST_NANOS);
      burstStart = System.nanoTime();
    }
  }

  /// Reads one page of at most `max` items, in bursts.
  <T> Listing.Page<T> read(Listing<T> listing, @Nullable String after, int max) {
    if (!isLoaded()) {
      return listing.read(after, max);
    }
    List<T> items = new ArrayList<>();
    String token = after;
    for (int left = max; ; left -= BURST_ITEMS) {
      Listing.Page<T> part = listing.read(token, Math.min(left, BURST_ITEMS));
      items.addAll(part.items());
      token = part.next();
      if (!part.more() || left <= BURST_ITEMS) {
        return new Listing.Page<>(items, token, part.more());
      }
      pause();
    }
  }
}
