package dev.pinfold.node.config;

import java.util.Set;

/// The peers that may be chosen for pins with a replication factor.
///
/// @param onlyTo the IDs of the eligible peers; empty if all peers are eligible
/// @param neverTo the IDs of the excluded peers
public record AllocationConfig(Set<String> onlyTo, Set<String> neverTo) {

  static AllocationConfig read(ConfigReader reader) {
    return new AllocationConfig(
        Set.copyOf(reader.get(Settings.ALLOCATE_ONLY_TO)),
        Set.copyOf(reader.get(Settings.ALLOCATE_NEVER_TO)));
  }

  /// Returns whether the peer may be chosen.
  public boolean allows(String peer) {
    return (onlyTo.isEmpty() || onlyTo.contains(peer)) && !neverTo.contains(peer);
  }
}
