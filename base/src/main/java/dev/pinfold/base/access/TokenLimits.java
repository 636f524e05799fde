package dev.pinfold.base.access;

import java.net.InetAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The source networks and storage classes to which a token is limited. An empty list is no limit.
///
/// The limits are stored as a suffix of the token's permission, as in
/// `pin;networks=10.0.0.0/8,::1;classes=eu`. Code that does not know about limits, including every
/// earlier release, finds an unknown permission and rejects the token.
///
/// @param networks strings that satisfy [#isNetwork]
public record TokenLimits(List<String> networks, List<String> classes) {

  public static final TokenLimits NONE = new TokenLimits(List.of(), List.of());

  private static final Pattern STORED =
      Pattern.compile("([a-z]*)(?:;networks=([^;]+))?(?:;classes=([^;]+))?");

  /// Excludes zones, and short forms such as `10/8`, which Java reads as `0.0.0.10/8`.
  private static final Pattern NETWORK =
      Pattern.compile("(\\d{1,3}(\\.\\d{1,3}){3}|\\p{XDigit}*:[\\p{XDigit}:.]+)(/\\d{1,3})?");

  public TokenLimits {
    networks = List.copyOf(networks);
    classes = List.copyOf(classes);
  }

  /// Returns whether a string is an IP address or a range in CIDR notation.
  public static boolean isNetwork(String text) {
    if (!NETWORK.matcher(text).matches()) {
      return false;
    }
    try {
      Network.parse(text);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Returns the limits in a stored permission.
  public static TokenLimits of(@Nullable String stored) {
    Matcher parts = STORED.matcher(stored == null ? "" : stored);
    return parts.matches() ? new TokenLimits(split(parts.group(2)), split(parts.group(3))) : NONE;
  }

  private static List<String> split(@Nullable String list) {
    return list == null ? List.of() : List.of(list.split(",", -1));
  }

  /// Returns a stored permission without its limits. A permission with a limit of a later release
  /// is returned whole, so that it stays unknown.
  public static @Nullable String permission(@Nullable String stored) {
    if (stored == null) {
      return null;
    }
    Matcher parts = STORED.matcher(stored);
    return parts.matches() ? parts.group(1) : stored;
  }

  /// Returns the suffix of the stored permission, which is empty if there is no limit.
  public String suffix() {
    return (networks.isEmpty() ? "" : ";networks=" + String.join(",", networks))
        + (classes.isEmpty() ? "" : ";classes=" + String.join(",", classes));
  }

  /// Returns whether the token may be used from an address.
  ///
  /// @param client null if the address is unknown
  public boolean allows(@Nullable InetAddress client) {
    return networks.isEmpty()
        || (client != null
            && networks.stream().anyMatch(own -> Network.parse(own).contains(client.getAddress())));
  }

  /// Returns these limits, with those of `creator` in place of each empty list.
  public TokenLimits inherit(TokenLimits creator) {
    return new TokenLimits(
        networks.isEmpty() ? creator.networks : networks,
        classes.isEmpty() ? creator.classes : classes);
  }

  /// Returns whether `other` lists a network or a class that these limits exclude.
  public boolean excludesAnyOf(TokenLimits other) {
    return (!classes.isEmpty() && !classes.containsAll(other.classes))
        || (!networks.isEmpty() && !other.networks.stream().allMatch(this::includes));
  }

  private boolean includes(String network) {
    Network inner = Network.parse(network);
    return networks.stream()
        .map(Network::parse)
        .anyMatch(
            outer ->
                outer.prefixBits() <= inner.prefixBits()
                    && outer.contains(inner.base().getAddress()));
  }
}
