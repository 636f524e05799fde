package dev.pinfold.base.sort;

import java.util.Arrays;

/// Sorts keys as unsigned bytes with an MSD radix sort, five bytes at a time. Index keys share long
/// prefixes, which a comparison sort would read again in every comparison.
public final class RadixSort {

  /// A sorted number has a digit of the key, and the key's place in so many bits.
  private static final int PLACE_BITS = 23;

  private static final int DIGIT_BYTES = 5;

  /// So many are sorted by comparisons.
  private static final int FEW = 12;

  /// From this depth on, too: keys may be made to part one by one.
  private static final int DEPTH_MAX = 16;

  private RadixSort() {}

  /// The places of keys, that of the least first.
  public static int[] order(byte[][] keys) {
    int[] order = new int[keys.length];
    Arrays.setAll(order, i -> i);
    if (keys.length > 1 << PLACE_BITS) {
      compare(keys, order, 0, keys.length);
    } else {
      sort(keys, order, 0, keys.length, 0, 0);
    }
    return order;
  }

  /// @param known how many first bytes all have in common, as far as they have so many
  private static void sort(byte[][] keys, int[] order, int from, int to, int known, int depth) {
    if (to - from <= FEW) {
      insert(keys, order, from, to);
      return;
    }
    if (depth == DEPTH_MAX) {
      compare(keys, order, from, to);
      return;
    }
    int common = common(keys, order, from, to, known);
    long[] digits = new long[to - from];
    for (int i = 0; i < digits.length; i++) {
      int place = order[from + i];
      digits[i] = digit(keys[place], common) << PLACE_BITS | place;
    }
    Arrays.sort(digits);
    for (int i = 0; i < digits.length; i++) {
      order[from + i] = (int) digits[i] & ((1 << PLACE_BITS) - 1);
    }
    int first = 0;
    for (int i = 1; i <= digits.length; i++) {
      if (i == digits.length || digits[i] >>> PLACE_BITS != digits[first] >>> PLACE_BITS) {
        sort(keys, order, from + first, from + i, common + DIGIT_BYTES, depth + 1);
        first = i;
      }
    }
  }

  private static int common(byte[][] keys, int[] order, int from, int to, int known) {
    byte[] first = keys[order[from]];
    int common = first.length;
    for (int i = from + 1; i < to && common > known; i++) {
      byte[] key = keys[order[i]];
      common = Math.min(common, key.length);
      if (common > known) {
        int differs = Arrays.mismatch(first, known, common, key, known, common);
        common = differs < 0 ? common : known + differs;
      }
    }
    return Math.max(common, known);
  }

  /// Zeros stand for bytes behind the end; keys that differ by those alone are compared at last.
  private static long digit(byte[] key, int at) {
    long digit = 0;
    for (int i = at; i < at + DIGIT_BYTES; i++) {
      digit = digit << Byte.SIZE | (i < key.length ? key[i] & 0xFF : 0);
    }
    return digit;
  }

  private static void insert(byte[][] keys, int[] order, int from, int to) {
    for (int i = from + 1; i < to; i++) {
      int place = order[i];
      int at = i;
      while (at > from && Arrays.compareUnsigned(keys[order[at - 1]], keys[place]) > 0) {
        order[at] = order[at - 1];
        at--;
      }
      order[at] = place;
    }
  }

  private static void compare(byte[][] keys, int[] order, int from, int to) {
    int[] sorted =
        Arrays.stream(order, from, to)
            .boxed()
            .sorted((a, b) -> Arrays.compareUnsigned(keys[a], keys[b]))
            .mapToInt(Integer::intValue)
            .toArray();
    System.arraycopy(sorted, 0, order, from, sorted.length);
  }
}
