package dev.pinfold.node.denylist;

import dev.pinfold.model.Multihash;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.codec.digest.Blake3;

/// The way in which a double-hash rule was computed.
///
/// @param legacy whether the input is [ContentPath#legacyInput]
/// @param code the multihash code of the function
/// @param length the digest length in bytes
record DoubleHash(boolean legacy, long code, int length) {

  static final DoubleHash LEGACY = new DoubleHash(true, Multihash.SHA2_256, 32);

  private static final long BLAKE3 = 0x1E;
  private static final Map<Long, String> JDK_NAMES =
      Map.of(
          0x11L, "SHA-1",
          0x12L, "SHA-256",
          0x13L, "SHA-512",
          0x14L, "SHA3-512",
          0x15L, "SHA3-384",
          0x16L, "SHA3-256",
          0x17L, "SHA3-224",
          0x20L, "SHA-384");

  boolean isSupported() {
    return code == BLAKE3 || JDK_NAMES.containsKey(code);
  }

  /// Returns the key of the rule with this digest.
  String key(byte[] digest) {
    return (legacy ? "//" : "//" + code + ":") + HexFormat.of().formatHex(digest);
  }

  /// Returns the key of the rule that would match a path.
  String key(ContentPath path) {
    byte[] input =
        (legacy ? path.legacyInput() : path.modernInput()).getBytes(StandardCharsets.UTF_8);
    return key(
        code == BLAKE3
            ? Blake3.initHash().update(input).doFinalize(length)
            : Arrays.copyOf(digest(Objects.requireNonNull(JDK_NAMES.get(code)), input), length));
  }

  static byte[] digest(String algorithm, byte[] input) {
    try {
      return MessageDigest.getInstance(algorithm).digest(input);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM does not provide " + algorithm, e);
    }
  }
}
