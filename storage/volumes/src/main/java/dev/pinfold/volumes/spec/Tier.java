package dev.pinfold.volumes.spec;

import java.util.Map;

/// A storage tier, chosen by how often a dataset is read. The tier sets the dataset's properties;
/// the pool determines whether it is on fast or slow devices.
///
/// All tiers are equally durable: each uses `sync=standard`.
public enum Tier {
  /// Read all the time: databases of pins. Records as large as RocksDB's blocks compressed, so that
  /// a read of one block reads little else.
  HOT("16384", "lz4"),
  /// Read now and then.
  WARM("131072", "zstd"),
  /// Written once and read in order, if ever: checkpoints that are kept, exports.
  COLD("1048576", "zstd");

  private final String recordsize;
  private final String compression;

  Tier(String recordsize, String compression) {
    this.recordsize = recordsize;
    this.compression = compression;
  }

  /// The properties in which it differs from other tiers.
  public Map<String, String> properties() {
    return Map.of("recordsize", recordsize, "compression", compression);
  }
}
