package dev.pinfold.base.access;

import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Determines the address of an HTTP client, which may be behind reverse proxies.
///
/// @param networks the proxies whose `X-Forwarded-For` header is used
public record TrustedProxies(List<Network> networks) {

  public static final TrustedProxies NONE = new TrustedProxies(List.of());

  public static final String FORWARDED_FOR = "X-Forwarded-For";

  private static final Pattern PROXY_HEADER =
      Pattern.compile("(?i)via|forwarded|x-forwarded-.*|x-real-ip");

  public TrustedProxies {
    networks = List.copyOf(networks);
  }

  /// Returns whether a header shows that a request has passed through a proxy.
  public static boolean isProxyHeader(String name) {
    return PROXY_HEADER.matcher(name).matches();
  }

  /// Returns the client's address, or null if a proxy hides it.
  ///
  /// @param peer the IP address of the connection's remote end
  /// @param headerNames the names of all request headers
  /// @param forwardedFor the lines of the header [#FORWARDED_FOR]
  public @Nullable InetAddress client(
      String peer, Stream<String> headerNames, List<String> forwardedFor) {
    InetAddress address = parse(peer);
    if (headerNames.noneMatch(TrustedProxies::isProxyHeader)) {
      return address;
    }
    if (!isTrusted(address)) {
      return null;
    }
    // Each proxy appends the address of its peer. The client controls everything before its own.
    for (String hop : List.of(String.join(",", forwardedFor).split(",", -1)).reversed()) {
      address = parse(hop.strip());
      if (!isTrusted(address)) {
        break;
      }
    }
    return address;
  }

  private boolean isTrusted(@Nullable InetAddress address) {
    return address != null && networks.stream().anyMatch(own -> own.contains(address.getAddress()));
  }

  private static @Nullable InetAddress parse(String text) {
    try {
      return InetAddress.ofLiteral(text);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }
}
