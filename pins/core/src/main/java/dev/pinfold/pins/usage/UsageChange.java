package dev.pinfold.pins.usage;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;

/// The sum of an owner's usage changes on one UTC day. Each change is also weighted by the seconds
/// from the change to the end of the day. The day's byte-seconds are therefore the bytes at its
/// start times 86,400, plus [#byteSeconds()].
///
/// All components are plain sums, so changes can be added in any order. Byte-seconds can exceed 64
/// bits, and are summed separately for the high and the low bits of each size.
public record UsageChange(
    long pins, long bytes, long pinSeconds, long byteSecondsHigh, long byteSecondsLow) {

  public static final UsageChange NONE = new UsageChange(0, 0, 0, 0, 0);

  /// The length of [#values()].
  public static final int VALUES = 5;

  public static final long DAY_SECONDS = 86_400;

  private static final int LOW_BITS = 16;

  /// Returns the change for a difference that takes effect at the given time.
  public static UsageChange of(Usage difference, Instant at) {
    long left = DAY_SECONDS - Math.floorMod(at.getEpochSecond(), DAY_SECONDS);
    long bytes = difference.bytes();
    return new UsageChange(
        difference.pins(),
        bytes,
        difference.pins() * left,
        (bytes >> LOW_BITS) * left,
        (bytes & ((1 << LOW_BITS) - 1)) * left);
  }

  /// The inverse of [#values()].
  public static UsageChange of(long[] values) {
    return new UsageChange(values[0], values[1], values[2], values[3], values[4]);
  }

  /// Returns the UTC day of a time.
  public static LocalDate dayOf(Instant at) {
    return LocalDate.ofEpochDay(Math.floorDiv(at.getEpochSecond(), DAY_SECONDS));
  }

  /// Returns the components in the order in which stores keep them.
  public long[] values() {
    return new long[] {pins, bytes, pinSeconds, byteSecondsHigh, byteSecondsLow};
  }

  /// Returns the difference between the end and the start of the day.
  public Usage net() {
    return new Usage(pins, bytes);
  }

  public BigInteger byteSeconds() {
    return BigInteger.valueOf(byteSecondsHigh)
        .shiftLeft(LOW_BITS)
        .add(BigInteger.valueOf(byteSecondsLow));
  }
}
