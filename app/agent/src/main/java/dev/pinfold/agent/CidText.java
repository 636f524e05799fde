package dev.pinfold.agent;

import java.math.BigInteger;

/// Converts the CIDs that daemons print to canonical form: base58 without a prefix for version 0,
/// and base32 for version 1.
///
/// Kubo already prints this form. The js-ipfs daemon prints version 1 in base58. If it is asked for
/// base32, it fails in mid-stream on the first version 0 CID.
final class CidText {

  private static final String BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
  private static final String BASE32 = "abcdefghijklmnopqrstuvwxyz234567";
  private static final BigInteger RADIX = BigInteger.valueOf(BASE58.length());
  private static final int CHARS_MAX = 1024;
  private static final int V0_CHARS = 46;

  private CidText() {}

  /// Returns the canonical form. A string that is not prefixed base58 is returned unchanged.
  static String canonical(String text) {
    if (!text.startsWith("z") || text.length() > CHARS_MAX) {
      return text;
    }
    if (text.length() == V0_CHARS + 1 && text.startsWith("zQm")) {
      return text.substring(1);
    }
    BigInteger number = BigInteger.ZERO;
    for (int i = 1; i < text.length(); i++) {
      int digit = BASE58.indexOf(text.charAt(i));
      if (digit < 0) {
        return text;
      }
      number = number.multiply(RADIX).add(BigInteger.valueOf(digit));
    }
    // The first byte is the version, 1, so there are no leading zero bytes to preserve.
    return "b" + base32(number.toByteArray());
  }

  private static String base32(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    int bits = 0;
    int held = 0;
    for (byte each : bytes) {
      held = held << 8 | (each & 0xff);
      bits += 8;
      while (bits >= 5) {
        bits -= 5;
        text.append(BASE32.charAt(held >>> bits & 31));
      }
      held &= (1 << bits) - 1;
    }
    if (bits > 0) {
      text.append(BASE32.charAt(held << (5 - bits) & 31));
    }
    return text.toString();
  }
}
