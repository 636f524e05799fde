package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.WriteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Maintains arrays of counters that share one record, with the invariants of [Counters].
///
/// A record lists the elements that are not 0 in ascending order. Each has one byte for its index,
/// followed by its value as a zigzag varint.
///
/// Only the committer's leader uses an instance.
final class CounterArrays {
  static final int LENGTH_MAX = 64;

  /// The largest size of an element in a record.
  private static final int ELEMENT_BYTES_MAX = 11;

  private final Catalog catalog;
  private final Runnable beforeReading;
  private final LinkedHashMap<String, long[]> cache = new LinkedHashMap<>(16, 0.75f, true);

  /// The new values of the arrays that the current group changes.
  private final Map<String, long[]> sums = new HashMap<>();

  /// @param beforeReading waits until the database has all earlier groups
  CounterArrays(Catalog catalog, Runnable beforeReading) {
    this.catalog = catalog;
    this.beforeReading = beforeReading;
  }

  /// Computes the new values. A failure changes nothing.
  void add(List<Commit> group) {
    sums.clear();
    for (Commit commit : group) {
      commit.counterArrays().forEach((name, deltas) -> sums.put(name, sum(current(name), deltas)));
    }
  }

  private long[] current(String name) {
    long[] known = sums.containsKey(name) ? sums.get(name) : cache.get(name);
    if (known != null) {
      return known;
    }
    beforeReading.run();
    return catalog.counterArray(Counters.name(name));
  }

  void putInto(WriteBuffer batch) {
    sums.forEach((name, values) -> catalog.putCounterArray(batch, Counters.name(name), values));
  }

  /// Caches the new values.
  void written() {
    cache.putAll(sums);
    sums.clear();
    while (cache.size() > Counters.REMEMBERED_MAX) {
      cache.pollFirstEntry();
    }
  }

  /// Returns a new array with the sums of the elements.
  static long[] sum(long[] a, long[] b) {
    long[] sum = Arrays.copyOf(a, Math.max(a.length, b.length));
    for (int i = 0; i < b.length; i++) {
      sum[i] += b[i];
    }
    return sum;
  }

  static byte[] encode(long[] values) {
    byte[] record = new byte[values.length * ELEMENT_BYTES_MAX];
    int at = 0;
    for (int i = 0; i < values.length; i++) {
      if (values[i] != 0) {
        record[at++] = (byte) i;
        long rest = (values[i] << 1) ^ (values[i] >> 63);
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
          record[at++] = (byte) (rest | 0x80);
        }
        record[at++] = (byte) rest;
      }
    }
    return Arrays.copyOf(record, at);
  }

  /// @throws ProblemException `catalog_corrupt`
  static long[] decode(byte[] record) {
    long[] values = new long[LENGTH_MAX];
    int length = 0;
    int at = 0;
    while (at < record.length) {
      int index = record[at++];
      long zigzag = 0;
      byte digit = -1;
      for (int shift = 0; digit < 0 && shift < Long.SIZE && at < record.length; shift += 7) {
        digit = record[at++];
        zigzag |= (long) (digit & 0x7F) << shift;
      }
      if (digit < 0 || index < length || index >= LENGTH_MAX) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CORRUPT,
                ErrorCodes.CATALOG_CORRUPT,
                "the record of a counter array is invalid"));
      }
      values[index] = (zigzag >>> 1) ^ -(zigzag & 1);
      length = index + 1;
    }
    return Arrays.copyOf(values, length);
  }
}
