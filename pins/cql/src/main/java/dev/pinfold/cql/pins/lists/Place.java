package dev.pinfold.cql.pins.lists;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// The sort key of a list entry: its position, then the bytes of its id.
///
/// @param position milliseconds, from 0 to [#POSITION_MAX]
/// @param id distinguishes entries of one position; empty sorts first
public record Place(long position, ByteBuffer id) implements Comparable<Place> {

  /// The greatest position: 142,000 years. Later times are cut to it.
  static final long POSITION_MAX = (1L << 52) - 1;

  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();

  /// Before all entries.
  static final Place FIRST = before(0);

  /// Behind all entries.
  static final Place END = before(POSITION_MAX + 1);

  /// The lower bound of a position.
  public static Place before(long position) {
    return new Place(Math.clamp(position, 0, POSITION_MAX + 1), EMPTY);
  }

  /// Returns the first place whose [#key] is not less than `key`.
  static Place of(byte[] key) {
    ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(key, Math.max(Long.BYTES, key.length)));
    return new Place(bytes.getLong(), bytes.slice());
  }

  /// Returns an encoding that sorts as places do.
  byte[] key() {
    return ByteBuffer.allocate(Long.BYTES + id.remaining())
        .putLong(position)
        .put(id.duplicate())
        .array();
  }

  /// The smallest greater place.
  Place next() {
    ByteBuffer longer = ByteBuffer.allocate(id.remaining() + 1).put(id.duplicate());
    return new Place(position, longer.rewind());
  }

  static Place min(Place a, Place b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  static Place max(Place a, Place b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  @Override
  public int compareTo(Place other) {
    if (position != other.position) {
      return Long.compare(position, other.position);
    }
    int at = id.mismatch(other.id);
    if (at < 0) {
      return 0;
    }
    if (at == id.remaining() || at == other.id.remaining()) {
      return Integer.compare(id.remaining(), other.id.remaining());
    }
    return Byte.compareUnsigned(id.get(id.position() + at), other.id.get(other.id.position() + at));
  }
}
