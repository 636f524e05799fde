package dev.pinfold.cql.pins.lists;

import java.util.Arrays;

/// A range of positions in a list, from `start` (inclusive) to `end` (exclusive). Slice numbers
/// sort by `start`.
///
/// A list changes its slice width as it grows, so slices of different widths overlap. Readers
/// search all of them, so a node that writes with an outdated width causes no error.
///
/// ```
/// 58 bits start | 6 bits exponent of the width; 0 is the slice of all positions
/// ```
public record Slice(long number) {

  /// Covers all positions.
  static final Slice EVERYTHING = new Slice(0);

  /// The exponent of an unsliced list.
  static final int WHOLE = 0;

  /// The available widths, as exponents of milliseconds: a second, 16 seconds, 4 minutes, 70
  /// minutes, 19 hours, 12 days.
  static final int[] SHIFTS = {10, 14, 18, 22, 26, 30};

  static final int WIDEST = SHIFTS[SHIFTS.length - 1];

  /// Narrower slices are *narrow*: the directory lists them in the partition of their era.
  public static final int NARROW = 22;

  /// The widest narrow slices.
  private static final int NARROW_MAX = 18;

  /// An era, as an exponent: 19 hours.
  public static final int ERA = 26;

  /// Distinguishes an era from the slice of the same positions.
  private static final int ERA_MARK = ERA + 1;

  private static final int SHIFT_BITS = 6;
  private static final long SHIFT_MASK = (1L << SHIFT_BITS) - 1;

  /// The slice of a position.
  ///
  /// @param shift the exponent of the width, one of [#SHIFTS] or [#WHOLE]
  static Slice of(long position, int shift) {
    return shift == WHOLE
        ? EVERYTHING
        : new Slice((position >>> shift << shift) << SHIFT_BITS | shift);
  }

  /// A lower bound for the numbers of slices that begin at `position` or later.
  static long leastNumber(long position) {
    return position << SHIFT_BITS;
  }

  /// An upper bound for the numbers of slices that begin at `position` or earlier.
  static long greatestNumber(long position) {
    return position << SHIFT_BITS | SHIFT_MASK;
  }

  /// The directory key of a position's era. Contains no entries itself.
  static Slice era(long position) {
    return new Slice((position >>> ERA << ERA) << SHIFT_BITS | ERA_MARK);
  }

  /// The first position at or after `position` that lies between narrow slices of all widths.
  static long endOfNarrow(long position) {
    return (position + (1L << NARROW_MAX) - 1) >>> NARROW_MAX << NARROW_MAX;
  }

  boolean isEra() {
    return shift() == ERA_MARK;
  }

  boolean isNarrow() {
    return shift() != WHOLE && shift() < NARROW;
  }

  /// The maximum number of narrow slices in one era, of all widths.
  public static long narrowInEra() {
    return Arrays.stream(SHIFTS)
        .filter(shift -> shift < NARROW)
        .mapToLong(shift -> 1L << (ERA - shift))
        .sum();
  }

  /// The number of an era, or of a slice's era.
  long eraNumber() {
    return start() >>> ERA;
  }

  int shift() {
    return (int) (number & SHIFT_MASK);
  }

  long start() {
    return number >>> SHIFT_BITS;
  }

  /// The first place of the slice.
  Place from() {
    return Place.before(start());
  }

  /// The end of the slice (exclusive).
  Place to() {
    if (shift() == WHOLE) {
      return Place.END;
    }
    return Place.before(start() + (1L << (isEra() ? ERA : shift())));
  }
}
