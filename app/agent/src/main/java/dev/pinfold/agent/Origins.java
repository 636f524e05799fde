package dev.pinfold.agent;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Selects the origin addresses that are worth dialling.
///
/// Clients send all addresses of their machine, with loopback and local networks first. An address
/// that is valid only on the client's machine would point to this machine instead, so it is never
/// dialled.
final class Origins {

  private enum Reach {
    NONE,
    PRIVATE,
    PUBLIC
  }

  private static final int SHARED_NET = 100;
  private static final int SHARED_FIRST = 64;
  private static final int SHARED_LAST = 127;
  private static final int UNIQUE_LOCAL = 0xfc;
  private static final int UNIQUE_LOCAL_MASK = 0xfe;

  private Origins() {}

  /// Returns the addresses to dial, grouped by peer and in their original order. A peer's private
  /// addresses are used only if it has no public one.
  ///
  /// @param peersMax the maximum number of peers to return
  static List<List<String>> byPeer(List<String> origins, int peersMax) {
    Map<String, Map<Reach, List<String>>> peers = new LinkedHashMap<>();
    for (String origin : origins) {
      Reach reach = reach(origin);
      if (reach != Reach.NONE) {
        peers
            .computeIfAbsent(peer(origin), _ -> new LinkedHashMap<>())
            .computeIfAbsent(reach, _ -> new ArrayList<>())
            .add(origin);
      }
    }
    return peers.values().stream()
        .map(
            known -> known.getOrDefault(Reach.PUBLIC, known.getOrDefault(Reach.PRIVATE, List.of())))
        .limit(peersMax)
        .toList();
  }

  /// Returns the last peer id in the address. For a relay address, that is the target peer.
  private static String peer(String origin) {
    int at = Math.max(origin.lastIndexOf("/p2p/"), origin.lastIndexOf("/ipfs/"));
    return at < 0 ? origin : origin.substring(origin.indexOf('/', at + 1) + 1);
  }

  private static Reach reach(String origin) {
    String[] parts = origin.split("/", -1);
    // The address starts with a slash, so the parts are "", the protocol and its value.
    int at = parts.length > 4 && parts[1].equals("ip6zone") ? 3 : 1;
    if (parts.length < at + 2) {
      return Reach.NONE;
    }
    String value = parts[at + 1].toLowerCase(Locale.ROOT);
    return switch (parts[at]) {
      case "ip4", "ip6" -> reachOfIp(value);
      case "dns", "dns4", "dns6", "dnsaddr" ->
          value.equals("localhost") || value.endsWith(".localhost") ? Reach.NONE : Reach.PUBLIC;
      case "unix", "memory" -> Reach.NONE;
      default -> Reach.PUBLIC;
    };
  }

  private static Reach reachOfIp(String text) {
    InetAddress address;
    try {
      address = InetAddress.ofLiteral(text);
    } catch (IllegalArgumentException _) {
      return Reach.NONE;
    }
    if (address.isLoopbackAddress()
        || address.isAnyLocalAddress()
        || address.isLinkLocalAddress()
        || address.isMulticastAddress()) {
      return Reach.NONE;
    }
    byte[] bytes = address.getAddress();
    int first = bytes[0] & 0xff;
    int second = bytes[1] & 0xff;
    boolean shared =
        bytes.length == 4
            ? first == SHARED_NET && second >= SHARED_FIRST && second <= SHARED_LAST
            : (first & UNIQUE_LOCAL_MASK) == UNIQUE_LOCAL;
    return shared || address.isSiteLocalAddress() ? Reach.PRIVATE : Reach.PUBLIC;
  }
}
