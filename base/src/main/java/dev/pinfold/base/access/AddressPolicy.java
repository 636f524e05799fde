package dev.pinfold.base.access;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Decides which IP addresses an owner's webhook or origin may reach: public unicast addresses, and
/// the networks that the operator allows.
public record AddressPolicy(List<Network> allowed) {

  public static final AddressPolicy PUBLIC = new AddressPolicy(List.of());

  /// IPv4-mapped addresses, which [InetAddress] cannot represent as a network.
  private static final byte[] MAPPED = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};

  private static final Network NAT64 = Network.parse("64:ff9b::/96");
  private static final Network IPV6_GLOBAL = Network.parse("2000::/3");

  /// The IANA special-purpose ranges, multicast, and the host agent of Azure.
  private static final List<Network> NOT_PUBLIC =
      Stream.of(
              "0.0.0.0/8",
              "10.0.0.0/8",
              "100.64.0.0/10",
              "127.0.0.0/8",
              "168.63.129.16",
              "169.254.0.0/16",
              "172.16.0.0/12",
              "192.0.0.0/24",
              "192.0.2.0/24",
              "192.88.99.0/24",
              "192.168.0.0/16",
              "198.18.0.0/15",
              "198.51.100.0/24",
              "203.0.113.0/24",
              "224.0.0.0/3",
              "2001::/23",
              "2001:db8::/32",
              "2002::/16",
              "3fff::/20")
          .map(Network::parse)
          .toList();

  /// Returns false also for a string that is not an IP address. It looks up no name.
  public boolean allowsLiteral(String literal) {
    try {
      return allows(InetAddress.ofLiteral(literal));
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  public boolean allows(InetAddress address) {
    byte[] bytes = destination(address.getAddress());
    return allowed.stream().anyMatch(network -> network.contains(bytes))
        || ((bytes.length == 4 || IPV6_GLOBAL.contains(bytes))
            && NOT_PUBLIC.stream().noneMatch(network -> network.contains(bytes)));
  }

  /// Returns the IPv4 address that an IPv6 address is translated to, or else the address itself.
  private static byte[] destination(byte[] address) {
    int prefix = MAPPED.length;
    boolean translated =
        address.length > prefix
            && (NAT64.contains(address) || Arrays.equals(address, 0, prefix, MAPPED, 0, prefix));
    return translated ? Arrays.copyOfRange(address, prefix, address.length) : address;
  }
}
