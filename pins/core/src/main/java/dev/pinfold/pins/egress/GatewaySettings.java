package dev.pinfold.pins.egress;

/// An owner's gateway settings.
///
/// @param host the host name that serves only this owner's pins; empty for none
/// @param site the pin name whose newest version is served at the root of the host; empty for none
/// @param restricted whether readers need a token or a signed link
/// @param bytesMax the egress quota per UTC month; 0 for no limit
/// @param bytesPerSecond the rate limit on each server; 0 for no limit
public record GatewaySettings(
    String host, String site, boolean restricted, long bytesMax, long bytesPerSecond) {
  public static final GatewaySettings DEFAULT = new GatewaySettings("", "", false, 0, 0);
}
