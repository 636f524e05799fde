package dev.pinfold.pins.hosts;

import java.util.Locale;

/// The operator's setting for a peer. Only an active peer receives new replicas.
public enum PeerMode {
  ACTIVE,
  /// The peer keeps its replicas.
  CORDONED,
  /// The peer's replicas move to other peers. It remains a source for them.
  DRAINING,
  /// The peer keeps its replicas until a deadline, even if it is down.
  MAINTENANCE;

  /// Returns the name in the API and in stored records.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
