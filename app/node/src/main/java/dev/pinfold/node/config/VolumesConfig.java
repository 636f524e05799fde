package dev.pinfold.node.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The configuration of the data directory's ZFS volume.
/// @param file the volumes file; null for a plain directory, in which case ZFS is not used
/// @param shard this server's shard in the file; null if the file has only one
public record VolumesConfig(@Nullable Path file, @Nullable String shard) {

  static VolumesConfig read(ConfigReader reader) {
    VolumesConfig config =
        new VolumesConfig(reader.get(Settings.VOLUMES_FILE), reader.get(Settings.VOLUMES_SHARD));
    if (config.file() == null
        && config.shard() != null
        && reader.sound(Settings.VOLUMES_FILE, Settings.VOLUMES_SHARD)) {
      reader.wrong(Settings.VOLUMES_SHARD, "requires a volumes file", "volumes.file");
    }
    return config;
  }
}
