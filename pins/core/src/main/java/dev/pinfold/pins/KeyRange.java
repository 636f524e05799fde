package dev.pinfold.pins;

import dev.pinfold.base.SipHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One of 2^level equal parts of the key space, by which servers divide their background work. Keys
/// are the values of a `long`. Pins have [their key][PinStore#keyOf] from the store, and everything
/// else from [#keyOf(String)].
///
/// @param index the position among the ranges of this level
public record KeyRange(int level, int index) {

  public static final KeyRange ALL = new KeyRange(0, 0);

  /// The level at which ranges are no longer split among servers.
  public static final int LEASED_LEVEL_MAX = 12;

  private static final int LEVEL_MAX = 30;

  public KeyRange {
    Objects.checkIndex(level, LEVEL_MAX + 1);
    Objects.checkIndex(index, 1 << level);
  }

  /// Returns the key of a name, such as a peer's id. Stored data depends on it.
  public static long keyOf(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    return SipHash.hash(0, 0, bytes, 0, bytes.length);
  }

  /// Returns the key of an owner.
  public static long keyOfOwner(int number) {
    return keyOf(Integer.toString(number));
  }

  /// Returns a key and a suffix as bytes whose unsigned order is that of the keys.
  public static byte[] sortable(long key, byte... suffix) {
    return ByteBuffer.allocate(Long.BYTES + suffix.length)
        .putLong(key ^ Long.MIN_VALUE)
        .put(suffix)
        .array();
  }

  /// Returns the range of a level that contains a key.
  public static KeyRange of(long key, int level) {
    return level == 0 ? ALL : new KeyRange(level, (int) ((key ^ Long.MIN_VALUE) >>> -level));
  }

  /// Returns the lowest level from `least` on at which no server needs more than 4/3 of an equal
  /// share.
  public static int levelFor(int servers, int least) {
    int level = least;
    while (level < LEASED_LEVEL_MAX
        && 3L * servers * Math.ceilDiv(1 << level, servers) > 4L << level) {
      level++;
    }
    return level;
  }

  /// Returns the lowest key.
  public long first() {
    return ((long) index << -level) ^ Long.MIN_VALUE;
  }

  /// Returns the highest key.
  public long last() {
    return first() + (-1L >>> level);
  }

  public boolean contains(long key) {
    return first() <= key && key <= last();
  }

  public boolean containsOwner(int number) {
    return level == 0 || contains(keyOfOwner(number));
  }

  public boolean overlaps(KeyRange other) {
    return contains(other.first()) || other.contains(first());
  }

  /// Returns the fraction of all keys that this range has.
  public double share() {
    return 1.0 / (1 << level);
  }

  /// Returns the range that this one is a half of, or null for [#ALL].
  public @Nullable KeyRange parent() {
    return level == 0 ? null : new KeyRange(level - 1, index / 2);
  }

  /// Returns the ranges of another level that overlap this one, in order.
  public List<KeyRange> at(int other) {
    return IntStream.rangeClosed(of(first(), other).index, of(last(), other).index)
        .mapToObj(each -> new KeyRange(other, each))
        .toList();
  }

  /// Returns `INDEX/COUNT`, which is also the stored form.
  @Override
  public String toString() {
    return index + "/" + (1 << level);
  }
}
