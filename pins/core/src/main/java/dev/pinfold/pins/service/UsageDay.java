package dev.pinfold.pins.service;

import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import java.math.BigInteger;
import java.time.LocalDate;

/// An owner's usage on one UTC day.
///
/// @param end the usage at the end of the day, or now if the day has not ended
public record UsageDay(LocalDate day, Usage end, long pinSeconds, BigInteger byteSeconds) {

  /// Computes a day from the usage at its start and its changes.
  ///
  /// @param secondsLeft the part of the day that has not passed yet
  static UsageDay of(LocalDate day, Usage start, UsageChange change, long secondsLeft) {
    Usage end = start.plus(change.net());
    long pinSeconds =
        start.pins() * UsageChange.DAY_SECONDS + change.pinSeconds() - end.pins() * secondsLeft;
    BigInteger byteSeconds =
        product(start.bytes(), UsageChange.DAY_SECONDS)
            .add(change.byteSeconds())
            .subtract(product(end.bytes(), secondsLeft));
    return new UsageDay(
        day, end.atLeastZero(), Math.max(0, pinSeconds), byteSeconds.max(BigInteger.ZERO));
  }

  private static BigInteger product(long a, long b) {
    return BigInteger.valueOf(a).multiply(BigInteger.valueOf(b));
  }

  boolean isEmpty() {
    return end.equals(Usage.ZERO) && pinSeconds == 0 && byteSeconds.signum() == 0;
  }
}
