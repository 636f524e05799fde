package dev.pinfold.pins.hosts;

import java.util.Locale;

/// The state of a peer's gateway, as one server sees it.
///
/// @param url the address that is in use or awaits approval; empty if there is none
/// @param approved whether the operator has set the address
/// @param noFetch whether the address is in use and the agent reports `Gateway.NoFetch`
/// @param reason why the gateway is not ready; may be empty
public record HolderStatus(
    String peer, State state, String url, boolean approved, boolean noFetch, String reason) {
  /// The states of a peer's gateway.
  public enum State {
    READY,
    /// The first probe has not finished.
    PROBING,
    /// The last probe failed.
    FAILING,
    NEEDS_APPROVAL,
    NO_ADDRESS,
    DISABLED;

    /// Returns the name in the API and in metrics.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
