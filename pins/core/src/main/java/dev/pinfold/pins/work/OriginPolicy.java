package dev.pinfold.pins.work;

import dev.pinfold.base.access.AddressPolicy;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/// Decides which origins of a request a daemon may dial.
///
/// @param exempt selects the owners, by number, whose origins are not restricted
public record OriginPolicy(AddressPolicy addresses, IntPredicate exempt) {

  public static final OriginPolicy PUBLIC = new OriginPolicy(AddressPolicy.PUBLIC, _ -> false);

  /// The multiaddress protocols that name a destination.
  private static final Set<String> HOSTS =
      Set.of("ip4", "ip6", "ip6zone", "dns", "dns4", "dns6", "dnsaddr", "unix", "memory");

  /// The handling of one origin.
  public enum Decision {
    DIAL,
    /// The agent resolves the host name, and applies the address policy to the result.
    RESOLVE,
    SKIP
  }

  /// Decides without a DNS lookup. A `/dnsaddr` is skipped, because only the daemon can resolve it.
  public Decision decide(int owner, String origin) {
    if (exempt.test(owner)) {
      return Decision.DIAL;
    }
    // The parts are "", the first protocol and its value.
    List<String> parts = List.of(origin.split("/", -1));
    if (parts.size() < 3 || parts.stream().skip(3).anyMatch(HOSTS::contains)) {
      return Decision.SKIP;
    }
    return switch (parts.get(1)) {
      case "ip4", "ip6" -> addresses.allowsLiteral(parts.get(2)) ? Decision.DIAL : Decision.SKIP;
      case "dns", "dns4", "dns6" -> Decision.RESOLVE;
      case "p2p" -> Decision.DIAL;
      default -> Decision.SKIP;
    };
  }
}
