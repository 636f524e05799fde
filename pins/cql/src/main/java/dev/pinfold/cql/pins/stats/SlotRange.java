package dev.pinfold.cql.pins.stats;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The statistics of one range of slots.
///
/// @param range the first 8 bits of its slots
/// @param bytes the estimated size of its pins and requests, before compression and replication
/// @param busiestCid a CID with at least a quarter of one server's operations in the range, if the
///     range is busy and there is such a CID
public record SlotRange(
    int range,
    long pins,
    long bytes,
    double readsPerSecond,
    double writesPerSecond,
    @Nullable String busiestCid) {

  /// The number of ranges.
  public static final int COUNT = 256;

  /// Slots are hashes, so many CIDs spread evenly. This multiple of the mean is not chance.
  private static final int SKEW = 4;

  /// Lower rates cannot overload a partition, however uneven they are.
  private static final int READS_MIN = 100;

  private static final int WRITES_MIN = 10;

  /// Returns the ranges whose read or write rate is high and far above the mean.
  public static List<SlotRange> hot(List<SlotRange> ranges) {
    double reads = Math.max(READS_MIN, SKEW * mean(ranges, SlotRange::readsPerSecond));
    double writes = Math.max(WRITES_MIN, SKEW * mean(ranges, SlotRange::writesPerSecond));
    return ranges.stream()
        .filter(one -> one.readsPerSecond >= reads || one.writesPerSecond >= writes)
        .toList();
  }

  private static double mean(List<SlotRange> ranges, ToDoubleFunction<SlotRange> rate) {
    return ranges.stream().mapToDouble(rate).sum() / COUNT;
  }

  /// Describes the load for operators.
  public String describe() {
    return String.format(
        Locale.ROOT,
        "slot range %d has %,.0f reads and %,.0f writes per second%s",
        range,
        readsPerSecond,
        writesPerSecond,
        busiestCid == null ? "" : "; its busiest CID is " + busiestCid);
  }
}
