package dev.pinfold.node.config.value;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A host and port to listen on.
///
/// @param host a host name or an IP address, without brackets
/// @param port the port; 0 selects any free port
public record ListenAddress(String host, int port) {

  private static final int PORT_MAX = 65_535;
  private static final String DEBIAN_OWN_ADDRESS = "127.0.1.1";
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._-]{0,252})");

  /// Excludes short forms such as `10.1`, which other parsers accept.
  private static final Pattern QUAD_OR_SIX = Pattern.compile("\\d+(\\.\\d+){3}|.*:.*");

  private static final Pattern PAIR =
      Pattern.compile("(?:\\[(?<six>[^\\]]+)]|(?<four>[^:\\[\\]]+)):(?<port>\\d{1,5})");
  private static final Pattern MULTIADDR =
      Pattern.compile("/(?:ip4|ip6|dns|dns4|dns6)/(?<host>[^/]+)/tcp/(?<port>\\d{1,5})");

  /// Parses `HOST:PORT`, `[IPV6]:PORT`, or a multiaddr as IPFS Cluster uses it, such as
  /// `/ip4/127.0.0.1/tcp/9094`. Returns null if the string is invalid.
  public static @Nullable ListenAddress parse(String text) {
    Matcher pair = PAIR.matcher(text);
    Matcher multiaddr = MULTIADDR.matcher(text);
    String host;
    String digits;
    if (pair.matches()) {
      String six = pair.group("six");
      if (six != null && literal(six) == null) {
        return null;
      }
      host = six != null ? six : pair.group("four");
      digits = pair.group("port");
    } else if (multiaddr.matches()) {
      host = multiaddr.group("host");
      digits = multiaddr.group("port");
    } else {
      return null;
    }
    int port = Integer.parseInt(digits);
    boolean numeric = host.matches("[0-9.]+");
    boolean known =
        (numeric || host.contains(":"))
            ? QUAD_OR_SIX.matcher(host).matches() && literal(host) != null
            : NAME.matcher(host).matches();
    return known && port <= PORT_MAX ? new ListenAddress(host, port) : null;
  }

  private static @Nullable InetAddress literal(String host) {
    try {
      return InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /// Returns whether only this machine can reach the address. Host names other than `localhost` are
  /// not resolved and count as reachable.
  public boolean isLoopback() {
    InetAddress address = literal(host);
    return address == null ? host.equalsIgnoreCase("localhost") : address.isLoopbackAddress();
  }

  /// Returns whether the two addresses cannot both be bound.
  public boolean overlaps(ListenAddress other) {
    return port != 0
        && port == other.port
        && (host.equals(other.host) || isWildcard() || other.isWildcard());
  }

  /// Returns whether the host is a name instead of an IP address.
  public boolean hasHostName() {
    return literal(host) == null;
  }

  public boolean isWildcard() {
    InetAddress address = literal(host);
    return address != null && address.isAnyLocalAddress();
  }

  /// Resolves the address.
  public InetSocketAddress socketAddress() {
    return new InetSocketAddress(host, port);
  }

  /// Returns the loopback address to which a name for other machines resolves, or null.
  public @Nullable String unexpectedLoopback() {
    InetAddress address = isLoopback() ? null : socketAddress().getAddress();
    return address != null && address.isLoopbackAddress() ? address.getHostAddress() : null;
  }

  /// Returns the address to bind. Debian maps a machine's own name to a loopback address, which
  /// stands for all of its interfaces.
  public ListenAddress bound() {
    return DEBIAN_OWN_ADDRESS.equals(unexpectedLoopback())
        ? new ListenAddress("0.0.0.0", port)
        : this;
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
