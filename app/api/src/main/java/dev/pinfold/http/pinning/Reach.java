package dev.pinfold.http.pinning;

/// How widely an address can be reached, widest first.
enum Reach {
  PUBLIC,
  PRIVATE,
  LOOPBACK;

  /// Classifies a canonical multiaddress. DNS names and bare peer IDs count as public.
  static Reach of(String address) {
    String[] parts = address.split("/", -1);
    // The parts are "", the protocol and its value. An IPv6 zone precedes its address.
    int at = parts.length > 4 && parts[1].equals("ip6zone") ? 3 : 1;
    String value = parts.length > at + 1 ? parts[at + 1] : "";
    return switch (parts[at]) {
      case "ip4" -> ofIp4(value);
      case "ip6" -> ofIp6(value);
      case "dns", "dns4", "dns6", "dnsaddr" ->
          value.equals("localhost") || value.endsWith(".localhost") ? LOOPBACK : PUBLIC;
      case "unix", "memory" -> LOOPBACK;
      default -> PUBLIC;
    };
  }

  private static Reach ofIp4(String address) {
    String[] bytes = address.split("\\.", -1);
    int first = Integer.parseInt(bytes[0]);
    int second = Integer.parseInt(bytes[1]);
    if (first == 127 || first == 0) {
      return LOOPBACK;
    }
    boolean local =
        first == 10
            || (first == 172 && second >= 16 && second < 32)
            || (first == 192 && second == 168)
            || (first == 169 && second == 254)
            || (first == 100 && second >= 64 && second < 128);
    return local ? PRIVATE : PUBLIC;
  }

  /// Classifies by the first group, except for `::`, `::1` and IPv4-mapped addresses.
  private static Reach ofIp6(String address) {
    if (address.equals("::1") || address.equals("::")) {
      return LOOPBACK;
    }
    if (address.startsWith("::ffff:") && address.indexOf('.') > 0) {
      return ofIp4(address.substring("::ffff:".length()));
    }
    int colon = address.indexOf(':');
    int first = colon <= 0 ? 0 : Integer.parseInt(address.substring(0, colon), 16);
    boolean uniqueLocal = (first & 0xfe00) == 0xfc00;
    boolean linkLocal = (first & 0xffc0) == 0xfe80;
    return uniqueLocal || linkLocal ? PRIVATE : PUBLIC;
  }
}
