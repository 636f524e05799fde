package dev.pinfold.documents.storage;

import java.util.Arrays;

/// Sequentially decodes the numbers and strings in a RocksDB record.
///
/// Not safe for use by several threads.
final class Bytes {

  private final byte[] b;
  private final int end;
  private int at;

  Bytes(byte[] b, int length) {
    this.b = b;
    this.end = length;
  }

  boolean isEmpty() {
    return at == end;
  }

  private void need(long bytes) {
    if (bytes < 0 || bytes > end - at) {
      throw new IllegalArgumentException("the record is truncated");
    }
  }

  /// A number of fixed size, the lowest byte first.
  long fixed(int bytes) {
    need(bytes);
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (b[at++] & 0xFFL) << (8 * i);
    }
    return value;
  }

  /// A number of fixed size, the highest byte first.
  long bigEndian(int bytes) {
    need(bytes);
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value = value << 8 | (b[at++] & 0xFF);
    }
    return value;
  }

  long varint() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      need(1);
      byte digit = b[at++];
      value |= (digit & 0x7FL) << shift;
      if (digit >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("a varint is too long");
  }

  void skip(long bytes) {
    need(bytes);
    at += (int) bytes;
  }

  /// Skips a string: a length, and so many bytes.
  void skipString() {
    skip(varint());
  }

  /// A string: a length, and so many bytes.
  byte[] string() {
    long length = varint();
    skip(length);
    return Arrays.copyOfRange(b, at - (int) length, at);
  }
}
