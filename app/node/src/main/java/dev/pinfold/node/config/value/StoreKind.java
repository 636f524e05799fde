package dev.pinfold.node.config.value;

import java.util.Locale;

/// The type of pin store.
public enum StoreKind {
  /// In the data directory of this process.
  EMBEDDED,
  /// On ScyllaDB or Cassandra.
  CQL,
  /// Replicated in full to the data directory of each cluster member.
  REPLICATED;

  /// Returns the name used in the configuration and the API.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
