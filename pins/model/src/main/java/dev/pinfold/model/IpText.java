package dev.pinfold.model;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.regex.Pattern;

/// Parses and formats IP address literals without DNS lookups.
final class IpText {

  private static final int IP6_GROUPS = 8;

  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";

  /// The JDK also accepts short forms and leading zeros, which other programs read as octal.
  private static final Pattern IP4 = Pattern.compile("(?:" + OCTET + "\\.){3}" + OCTET);

  /// Excludes brackets, zones and overlong groups, which the JDK accepts.
  private static final Pattern IP6_CHARACTERS =
      Pattern.compile("(?:\\p{XDigit}{0,4}:){2,8}(?:\\p{XDigit}{0,4}|" + IP4 + ")");

  private IpText() {}

  /// The canonical text of an IPv4 address: four decimal numbers without leading zeros, which other
  /// readers take for octal ones.
  ///
  /// @throws Malformed if it is none
  static String ip4(String text) {
    if (!IP4.matcher(text).matches()) {
      throw new Malformed("not an IPv4 address");
    }
    return text;
  }

  /// The text of an IPv6 address as RFC 5952 wants it: lower case, the longest run of zero groups
  /// shortened to `::`, an embedded IPv4 address in decimal.
  ///
  /// @throws Malformed if it is none; a zone is no part of it
  static String ip6(String text) {
    if (!IP6_CHARACTERS.matcher(text).matches()) {
      throw notIp6();
    }
    try {
      InetAddress address = Inet6Address.ofLiteral(text);
      return address instanceof Inet6Address
          ? format(ByteBuffer.wrap(address.getAddress()).asCharBuffer())
          : "::ffff:" + address.getHostAddress();
    } catch (IllegalArgumentException _) {
      throw notIp6();
    }
  }

  private static Malformed notIp6() {
    return new Malformed("not an IPv6 address");
  }

  private static String format(CharBuffer groups) {
    int gap = -1;
    int gapEnd = -1;
    for (int i = 0; i < IP6_GROUPS; i++) {
      int end = i;
      while (end < IP6_GROUPS && groups.get(end) == 0) {
        end++;
      }
      if (end - i > Math.max(1, gapEnd - gap)) {
        gap = i;
        gapEnd = end;
      }
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < IP6_GROUPS; i++) {
      if (i == gap) {
        text.append("::");
        i = gapEnd - 1;
      } else {
        if (i > 0 && i != gapEnd) {
          text.append(':');
        }
        text.append(Integer.toHexString(groups.get(i)));
      }
    }
    return text.toString();
  }
}
