package dev.pinfold.base;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Computes SHA-256 hashes without the JDK's checked exception.
public final class Sha256 {
  private Sha256() {}

  /// Returns a new digest, for input that arrives in parts.
  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime does not provide SHA-256", e);
    }
  }

  /// Returns the hash of an array.
  public static byte[] of(byte[] bytes) {
    return newDigest().digest(bytes);
  }

  /// Returns the hash of a string's UTF-8 encoding.
  public static byte[] of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }
}
