package dev.pinfold.volumes.keys;

import java.security.MessageDigest;
import java.util.Arrays;

/// An encryption key in memory, which is zeroed on close. It has no string form, so it cannot end
/// up in a log.
///
/// Used by one thread.
public final class KeyBytes implements AutoCloseable {

  /// Of a key of AES-256, which is what ZFS takes as `raw`.
  public static final int LENGTH = 32;

  private final byte[] bytes;

  /// Takes the array over: it is zeroed on [#close].
  KeyBytes(byte[] bytes) {
    if (bytes.length != LENGTH) {
      throw new IllegalArgumentException("a key must have " + LENGTH + " bytes");
    }
    this.bytes = bytes;
  }

  /// The key itself, not a copy.
  byte[] bytes() {
    return bytes;
  }

  /// A copy, which the caller zeroes.
  public byte[] copy() {
    return bytes.clone();
  }

  /// Whether both are the same key; takes as long either way.
  public boolean isSame(KeyBytes other) {
    return MessageDigest.isEqual(bytes, other.bytes);
  }

  @Override
  public void close() {
    Arrays.fill(bytes, (byte) 0);
  }

  @Override
  public String toString() {
    return "a key";
  }
}
