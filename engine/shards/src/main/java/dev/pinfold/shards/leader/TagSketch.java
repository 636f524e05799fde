package dev.pinfold.shards.leader;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.SipHash;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;

/// Estimates the number of distinct hash tags of the last 24 to 28 hours, with one HyperLogLog
/// sketch per four hours. The standard error is 1.6%.
///
/// Safe for use by many threads.
final class TagSketch {
  private static final int BITS = 12;
  private static final int REGISTERS = 1 << BITS;
  private static final double ALPHA = 0.7213 / (1 + 1.079 / REGISTERS);
  private static final long PERIOD_NANOS = Duration.ofHours(4).toNanos();
  private static final int PERIODS = 7;

  private final LongSupplier nanos;
  private final long start;
  private final byte[][] sketches = new byte[PERIODS][REGISTERS];
  private long period;

  /// @param nanos a monotonic clock
  TagSketch(LongSupplier nanos) {
    this.nanos = nanos;
    this.start = nanos.getAsLong();
  }

  void add(String tag) {
    // The slot hash would not do, because its upper bits are not uniform within a shard.
    byte[] bytes = tag.getBytes(UTF_8);
    long hash = SipHash.hash(0, 0, bytes, 0, bytes.length);
    int register = (int) (hash & (REGISTERS - 1));
    int rank = Long.numberOfLeadingZeros(hash | (REGISTERS - 1)) + 1;
    synchronized (this) {
      advance();
      byte[] sketch = sketches[(int) (period % PERIODS)];
      sketch[register] = (byte) Math.max(sketch[register], rank);
    }
  }

  private void advance() {
    for (long now = (nanos.getAsLong() - start) / PERIOD_NANOS; period < now; ) {
      period++;
      Arrays.fill(sketches[(int) (period % PERIODS)], (byte) 0);
    }
  }

  synchronized void clear() {
    for (byte[] sketch : sketches) {
      Arrays.fill(sketch, (byte) 0);
    }
  }

  synchronized long estimate() {
    advance();
    double sum = 0;
    int empty = 0;
    for (int register = 0; register < REGISTERS; register++) {
      int rank = 0;
      for (byte[] sketch : sketches) {
        rank = Math.max(rank, sketch[register]);
      }
      sum += 1.0 / (1L << rank);
      empty += rank == 0 ? 1 : 0;
    }
    double raw = ALPHA * REGISTERS * REGISTERS / sum;
    // Linear counting is more accurate for small numbers.
    return Math.round(
        raw <= 2.5 * REGISTERS && empty > 0
            ? REGISTERS * Math.log((double) REGISTERS / empty)
            : raw);
  }
}
