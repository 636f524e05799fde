package dev.pinfold.pins.egress;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.stream.Stream;

/// An owner's gateway settings.
///
/// @param host the host name that serves only this owner's pins, and that links use; empty for none
/// @param aliases further host names that serve the same content
/// @param site the pin name whose current version is served at the root of the host; empty for none
/// @param restricted whether readers need a token or a signed link
/// @param bytesMax the egress quota per UTC month; 0 for no limit
/// @param bytesPerSecond the rate limit on each server; 0 for no limit
public record GatewaySettings(
    String host,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> aliases,
    String site,
    boolean restricted,
    long bytesMax,
    long bytesPerSecond) {
  public static final GatewaySettings DEFAULT = new GatewaySettings("", "", false, 0, 0);

  /// Creates settings without aliases.
  public GatewaySettings(
      String host, String site, boolean restricted, long bytesMax, long bytesPerSecond) {
    this(host, List.of(), site, restricted, bytesMax, bytesPerSecond);
  }

  /// Returns the host name and its aliases.
  public List<String> hosts() {
    return host.isEmpty() ? List.of() : Stream.concat(Stream.of(host), aliases.stream()).toList();
  }
}
