package dev.pinfold.model;

/// Unsigned varints as defined by multiformats: little-endian base 128, at most 9 bytes (63 bits),
/// and minimally encoded.
///
/// Because only the minimal encoding is accepted, the value determines the encoded length. Callers
/// advance by [#size].
final class Uvarint {

  private static final int BYTES_MAX = 9;

  private Uvarint() {}

  /// The number at `from`.
  ///
  /// @throws Malformed with go-varint's words if it is cut off, too long or not in shortest form
  static long read(byte[] bytes, int from) {
    long value = 0;
    for (int i = from; i < bytes.length; i++) {
      int b = bytes[i];
      int index = i - from;
      if (index == BYTES_MAX - 1 && b < 0) {
        throw new Malformed("varints larger than uint63 not supported");
      }
      if (b >= 0) {
        if (b == 0 && index > 0) {
          throw new Malformed("varint not minimally encoded");
        }
        return value | ((long) b << (7 * index));
      }
      value |= (long) (b & 0x7F) << (7 * index);
    }
    throw new Malformed("varints malformed, could not reach the end");
  }

  /// How many bytes a number takes that is not negative.
  static int size(long value) {
    return value < 0x80 ? 1 : (63 - Long.numberOfLeadingZeros(value)) / 7 + 1;
  }

  /// Writes a non-negative number.
  ///
  /// @return the position after it
  static int write(byte[] target, int at, long value) {
    int next = at;
    long rest = value;
    while (rest >= 0x80) {
      target[next++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    target[next++] = (byte) rest;
    return next;
  }
}
