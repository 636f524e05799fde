package dev.pinfold.node.denylist;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// A hash table from strings to positive integers, in 20 bytes per entry after [#compact].
///
/// It stores 96 bits of the SHA-256 of each key, so a false match is not feasible. Reads are
/// thread-safe once writing has ended.
final class RuleTable {

  private static final long VALUE_BITS = 0xFFFF_FFFFL;
  private static final int CAPACITY_MIN = 16;

  /// Two elements per slot: 64 bits of the hash, then 32 more with the value. Zero marks a free
  /// slot in the second.
  private long[] slots = new long[2 * CAPACITY_MIN];

  private int size;

  /// Sets the value of a key, replacing an earlier one.
  void put(String key, int value) {
    if (size >= slots.length / 2.0 * 0.8) {
      resize(slots.length);
    }
    ByteBuffer hash = hash(key);
    long high = hash.getLong();
    long low = hash.getLong() & ~VALUE_BITS;
    int at = find(slots, high, low);
    size += slots[at + 1] == 0 ? 1 : 0;
    slots[at] = high;
    slots[at + 1] = low | value;
  }

  /// Returns the value of a key, or 0.
  int get(String key) {
    ByteBuffer hash = hash(key);
    return (int) slots[find(slots, hash.getLong(), hash.getLong() & ~VALUE_BITS) + 1];
  }

  /// Shrinks the table to a load factor of 0.8.
  void compact() {
    resize(size + size / 4 + CAPACITY_MIN);
  }

  long bytes() {
    return (long) slots.length * Long.BYTES;
  }

  private static ByteBuffer hash(String key) {
    return ByteBuffer.wrap(DoubleHash.digest("SHA-256", key.getBytes(StandardCharsets.UTF_8)));
  }

  /// Returns the index of the slot that has this hash, or else of the free slot for it.
  private static int find(long[] slots, long high, long low) {
    int at = 2 * (int) Math.unsignedMultiplyHigh(high, slots.length / 2);
    while (slots[at + 1] != 0 && (slots[at] != high || (slots[at + 1] & ~VALUE_BITS) != low)) {
      at = at + 2 == slots.length ? 0 : at + 2;
    }
    return at;
  }

  private void resize(int capacity) {
    long[] resized = new long[2 * capacity];
    for (int from = 0; from < slots.length; from += 2) {
      if (slots[from + 1] != 0) {
        int at = find(resized, slots[from], slots[from + 1] & ~VALUE_BITS);
        resized[at] = slots[from];
        resized[at + 1] = slots[from + 1];
      }
    }
    slots = resized;
  }
}
