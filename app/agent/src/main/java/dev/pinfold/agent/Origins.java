package dev.pinfold.agent;

import static java.util.regex.Matcher.quoteReplacement;

import dev.pinfold.base.access.AddressPolicy;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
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

  /// Looks up the addresses of a host name.
  interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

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

  /// Replaces the host name of an origin with each of its allowed addresses. The daemon gets no
  /// name
  /// to resolve, so a DNS record that changes after the check cannot bypass the policy.
  static List<String> resolve(String origin, AddressPolicy policy, Resolver resolver)
      throws UnknownHostException {
    // The parts are "", the protocol, the name and the rest.
    String[] parts = origin.split("/", 4);
    // A secure WebSocket needs the name for its certificate.
    String rest =
        (parts.length < 4 ? "" : "/" + parts[3])
            .replaceFirst("/(wss|tls/ws)(?=/|$)", quoteReplacement("/tls/sni/" + parts[2] + "/ws"));
    List<String> addresses = new ArrayList<>();
    for (InetAddress address : resolver.resolve(parts[2])) {
      String version = address instanceof Inet4Address ? "4" : "6";
      if (policy.allows(address) && (parts[1].equals("dns") || parts[1].endsWith(version))) {
        addresses.add("/ip" + version + "/" + address.getHostAddress() + rest);
      }
    }
    return addresses;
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
    return AddressPolicy.PUBLIC.allows(address) ? Reach.PUBLIC : Reach.PRIVATE;
  }
}
