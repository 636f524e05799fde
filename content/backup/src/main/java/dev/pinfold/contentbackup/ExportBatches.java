package dev.pinfold.contentbackup;

import dev.pinfold.base.Backoff;
import dev.pinfold.contentbackup.ExportQueue.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Selects the pins of one export, and limits the rate of the backfill. An export becomes at least
/// two objects, so small pins wait for others while more keep arriving. Times are monotonic, in
/// milliseconds.
///
/// Not thread-safe.
final class ExportBatches {
  private static final int PINS_MAX = 1_000;
  private static final long BYTES_MAX = 1L << 30;

  /// An export of this size does not wait for more pins.
  private static final long BYTES_ENOUGH = 32 << 20;

  private static final long LULL_MILLIS = 2_500;
  private static final long LINGER_MILLIS = 30_000;

  /// The backfill sends the bytes of this period at once, and then pauses.
  private static final long BURST_SECONDS = 10;

  private static final Duration TIMEOUT_MIN = Duration.ofMinutes(2);
  private static final Duration TIMEOUT_MAX = Duration.ofDays(7);
  private static final long SLOWEST_BYTES_PER_SECOND = 1 << 20;

  /// What the backfill assumes for a pin without a size.
  private static final long UNKNOWN_BYTES = 1 << 20;

  private final long rate;
  private double backfillDueAt;
  private boolean retryFirst;

  /// @param rate of the backfill in bytes per second; 0 for no limit
  ExportBatches(long rate) {
    this.rate = rate == 0 ? Long.MAX_VALUE : rate;
  }

  boolean isThrottled(long now) {
    return now < backfillDueAt;
  }

  /// Returns the pins to export now, which are either all new or all of the backfill. Pins from a
  /// failed export are kept apart from the others, and take only every second turn while those
  /// wait.
  ///
  /// @param offered the pins that one peer can export, the oldest first
  List<Entry> select(List<Entry> offered, boolean mayBackfill, long now) {
    TreeMap<Integer, List<Entry>> byLimit = new TreeMap<>();
    offered.forEach(
        entry -> byLimit.computeIfAbsent(entry.batchMax, _ -> new ArrayList<>()).add(entry));
    for (List<Entry> alike : (retryFirst ? byLimit : byLimit.reversed()).values()) {
      List<Entry> batch = selectAmong(alike, mayBackfill, now);
      if (!batch.isEmpty()) {
        retryFirst = batch.getFirst().batchMax == Integer.MAX_VALUE;
        return batch;
      }
    }
    return List.of();
  }

  private List<Entry> selectAmong(List<Entry> offered, boolean mayBackfill, long now) {
    List<Entry> batch = take(offered, false, BYTES_MAX);
    if (!batch.isEmpty()
        && (batch.size() < offered.stream().filter(entry -> !entry.backfill).count()
            || bytes(batch) >= BYTES_ENOUGH
            || now - batch.getLast().queuedAt >= LULL_MILLIS
            || now - batch.getFirst().queuedAt >= LINGER_MILLIS)) {
      return batch;
    }
    return mayBackfill && !isThrottled(now)
        ? take(offered, true, Math.min(BYTES_MAX, Math.min(BYTES_MAX, rate) * BURST_SECONDS))
        : List.of();
  }

  /// Charges an export of the backfill by its verified size, because a host can report any size.
  void charge(long bytes, long startedAt) {
    backfillDueAt = Math.max(backfillDueAt, (double) startedAt) + 1_000.0 * bytes / rate;
  }

  private static List<Entry> take(List<Entry> offered, boolean backfill, long bytesMax) {
    List<Entry> batch = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : offered) {
      if (entry.backfill == backfill) {
        bytes += backfill && entry.bytes == 0 ? UNKNOWN_BYTES : entry.bytes;
        if (batch.size() == Math.min(PINS_MAX, entry.batchMax)
            || (bytes > bytesMax && !batch.isEmpty())) {
          break;
        }
        batch.add(entry);
      }
    }
    return batch;
  }

  private static long bytes(List<Entry> batch) {
    return batch.stream().mapToLong(entry -> entry.bytes).sum();
  }

  /// The timeout doubles each time it expires, so that a slow host or a wrong size only delays a
  /// pin.
  static Duration timeout(List<Entry> batch) {
    return Backoff.delay(
        TIMEOUT_MIN.plusSeconds(bytes(batch) / SLOWEST_BYTES_PER_SECOND),
        TIMEOUT_MAX,
        batch.stream().mapToInt(entry -> entry.timeouts).max().orElse(0));
  }
}
