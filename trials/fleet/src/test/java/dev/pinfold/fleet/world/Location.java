package dev.pinfold.fleet.world;

import java.util.Map;

/// The tags of a host.
record Location(String rack, String region, String tier) {
  static final Location DEFAULT = new Location("r1", "eu", "");

  Map<String, String> tags() {
    return tier.isEmpty()
        ? Map.of("rack", rack, "region", region)
        : Map.of("rack", rack, "region", region, "tier", tier);
  }

  /// Each storage class is named after its region. The empty name stands for no class.
  boolean isIn(String storageClass) {
    return storageClass.isEmpty() || storageClass.equals(region);
  }
}
