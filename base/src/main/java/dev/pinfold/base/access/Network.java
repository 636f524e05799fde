package dev.pinfold.base.access;

import java.math.BigInteger;
import java.net.InetAddress;

/// A range of IP addresses.
public record Network(InetAddress base, int prefixBits) {

  /// Parses CIDR notation or a single address, without a DNS lookup.
  ///
  /// @throws IllegalArgumentException if the text is neither
  public static Network parse(String text) {
    int slash = text.indexOf('/');
    InetAddress base = InetAddress.ofLiteral(slash < 0 ? text : text.substring(0, slash));
    int bitsMax = base.getAddress().length * Byte.SIZE;
    int bits = slash < 0 ? bitsMax : Integer.parseInt(text.substring(slash + 1));
    if (bits < 0 || bits > bitsMax) {
      throw new IllegalArgumentException("invalid prefix length in " + text);
    }
    return new Network(base, bits);
  }

  /// Returns whether the range includes an address of 4 or 16 bytes.
  public boolean contains(byte[] address) {
    byte[] own = base.getAddress();
    int free = own.length * Byte.SIZE - prefixBits;
    return own.length == address.length
        && new BigInteger(1, own).xor(new BigInteger(1, address)).bitLength() <= free;
  }
}
