package dev.pinfold.cql.capacity;

import dev.pinfold.cql.pins.StoreBounds;

/// Upper bounds on the partition sizes of sliced lists.
///
/// A full slice is narrowed with a delay. Only one insertion in a few thousand triggers a count of
/// its entries, and servers keep filling the old slice for a few seconds until they learn the new
/// width.
final class ListBounds {

  /// A safety factor. The probability that no server counts a slice during this many times the mean
  /// sampling interval is e to the power of minus this value.
  private static final double UNLUCKY = 10;

  /// Time for which wide slices collect in one partition.
  private static final double YEARS = 10;

  private static final double YEAR_SECONDS = 365.25 * 86_400;

  private ListBounds() {}

  /// The greatest number of rows in a slice of a list.
  ///
  /// @param length entries of the list
  /// @param perSecond insertions a second
  static double worst(double length, double perSecond) {
    double noticed = StoreBounds.SLICE_FULL + UNLUCKY * StoreBounds.SLICE_LOOKED;
    return Math.min(length, noticed + perSecond * StoreBounds.SLICE_LEAD_SECONDS);
  }

  /// The greatest number of slices of a list, if none but the first covers all positions.
  static double slices(double length) {
    return length <= StoreBounds.SLICE_FULL ? 1 : Math.ceil(length / StoreBounds.SLICE_AIM);
  }

  /// The greatest number of rows in a partition of the directory, for a list with so many slices.
  static double directory(double slices) {
    double wide = YEARS * YEAR_SECONDS / StoreBounds.WIDE_SLICE_SECONDS;
    double eras = YEARS * YEAR_SECONDS / StoreBounds.ERA_SECONDS;
    return Math.min(slices, Math.max(wide + eras, (double) StoreBounds.ERA_SLICES));
  }
}
