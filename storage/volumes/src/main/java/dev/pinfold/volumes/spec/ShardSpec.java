package dev.pinfold.volumes.spec;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The desired state of a dataset that stores a database.
///
/// @param name the dataset's name below the root
/// @param quota the limit in bytes, including snapshots, or 0 for unlimited
/// @param reservation the guaranteed space in bytes, or 0
/// @param mountpoint the mountpoint, or null to inherit it
/// @param key the key source, or null if the dataset is not encrypted
/// @param properties the ZFS properties that override those of the tier
/// @param rotation the schedule of a key file, or null if the key is rotated only manually
public record ShardSpec(
    String name,
    Tier tier,
    long quota,
    long reservation,
    @Nullable Path mountpoint,
    @Nullable KeySource key,
    Map<String, String> properties,
    @Nullable RotationSpec rotation) {

  public ShardSpec {
    properties = Map.copyOf(properties);
  }
}
