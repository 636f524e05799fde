package dev.pinfold.node.config;

import dev.pinfold.pins.StorageClass;
import java.util.Map;
import java.util.Set;

/// The peers that may be chosen for pins with a replication factor.
///
/// @param onlyTo the IDs of the eligible peers; empty if all peers are eligible
/// @param neverTo the IDs of the excluded peers
/// @param gcWatermark the used percentage from which a peer collects garbage; 0 for never
public record AllocationConfig(
    Set<String> onlyTo, Set<String> neverTo, Map<String, StorageClass> classes, int gcWatermark) {

  static AllocationConfig read(ConfigReader reader) {
    return new AllocationConfig(
        Set.copyOf(reader.get(Settings.ALLOCATE_ONLY_TO)),
        Set.copyOf(reader.get(Settings.ALLOCATE_NEVER_TO)),
        reader.get(Settings.CLASSES),
        Math.toIntExact(reader.get(Settings.GC_WATERMARK)));
  }

  /// Returns whether the peer may be chosen.
  public boolean allows(String peer) {
    return (onlyTo.isEmpty() || onlyTo.contains(peer)) && !neverTo.contains(peer);
  }
}
