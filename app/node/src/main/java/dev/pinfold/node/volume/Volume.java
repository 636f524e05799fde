package dev.pinfold.node.volume;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.volumes.checkpoint.ShardVolume;
import dev.pinfold.volumes.spec.ShardSpec;
import dev.pinfold.volumes.spec.SpecFile;
import dev.pinfold.volumes.spec.VolumesSpec;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Zfs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The ZFS dataset that contains a server's data directory.
/// @param spec the desired state of all datasets
/// @param shard this server's shard
/// @param place the location of its database
public record Volume(VolumesSpec spec, ShardSpec shard, ShardVolume place, Zfs zfs) {

  /// Returns the configured volume, or null if the data directory is a plain directory.
  /// @throws ProblemException `invalid_volumes`, `no_such_shard`, `shard_needed`
  public static @Nullable Volume of(NodeConfig config) {
    Path file = config.volumes().file();
    if (file == null) {
      return null;
    }
    VolumesSpec spec = SpecFile.read(file);
    ShardSpec shard = shard(spec, config.volumes().shard());
    return new Volume(
        spec,
        shard,
        new ShardVolume(spec.root(), spec.dataset(shard), NodeConfig.DATABASE),
        new Zfs(new Tool(Host.HERE)));
  }

  private static ShardSpec shard(VolumesSpec spec, @Nullable String name) {
    if (name != null) {
      return spec.shard(name);
    }
    if (spec.shards().size() > 1) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.SHARD_NEEDED,
              "the volumes file has several shards; set volumes.shard to one of "
                  + String.join(", ", spec.shards().keySet())));
    }
    return spec.shards().values().iterator().next();
  }

  /// Checks that the dataset is mounted at the given directory. Otherwise data would be written to
  /// another disk and hidden by a later mount.
  /// @throws ProblemException `volume_missing`, `volume_not_mounted`, `volume_elsewhere`, or a
  ///     [dev.pinfold.volumes.tool.FailureType]
  public void verifyMounted(Path data) {
    Path mountpoint = mountpoint();
    if (!real(data).equals(real(mountpoint))) {
      Problem problem =
          failure(
              ErrorCodes.VOLUME_ELSEWHERE,
              "the data directory is not the dataset's mount point; set data to " + mountpoint);
      throw new ProblemException(problem.with("data", data.toString()));
    }
  }

  /// Returns the dataset's mount point.
  /// @throws ProblemException `volume_missing`, `volume_not_mounted`, or a
  ///     [dev.pinfold.volumes.tool.FailureType]
  public Path mountpoint() {
    Dataset dataset = zfs.dataset(place.dataset(), List.of("mountpoint", "mounted"));
    if (dataset == null) {
      throw new ProblemException(
          failure(
              ErrorCodes.VOLUME_MISSING,
              "the dataset does not exist; create it with `pinfold zfs apply`"));
    }
    String mountpoint = dataset.property("mountpoint").value();
    if (!dataset.property("mounted").value().equals("yes") || !mountpoint.startsWith("/")) {
      throw new ProblemException(
          failure(
              ErrorCodes.VOLUME_NOT_MOUNTED,
              "the dataset is not mounted; load its key if it is encrypted, then run: zfs"
                  + " mount "
                  + place.dataset()));
    }
    return Path.of(mountpoint);
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException _) {
      // A missing path cannot be the target of a symbolic link that resolves.
      return path.toAbsolutePath().normalize();
    }
  }

  private Problem failure(String code, String message) {
    return Problem.of(Problem.Kind.INVALID, code, message).with("dataset", place.dataset().text());
  }
}
