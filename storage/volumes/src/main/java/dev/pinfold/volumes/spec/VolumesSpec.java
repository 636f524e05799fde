package dev.pinfold.volumes.spec;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.tool.DatasetName;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The desired state, as declared in the volumes file.
///
/// @param root the root dataset, which must exist; nothing outside it is modified
/// @param user the server's user, to whom permissions are delegated, or null for no delegation
/// @param shards the shards by name
/// @param watch the monitoring settings
public record VolumesSpec(
    DatasetName root,
    @Nullable String user,
    Map<String, ShardSpec> shards,
    CheckpointSpec checkpoints,
    List<ReplicaSpec> replicas,
    WatchSpec watch) {

  public VolumesSpec {
    shards = Collections.unmodifiableMap(new LinkedHashMap<>(shards));
    replicas = List.copyOf(replicas);
  }

  /// The shard of that name.
  ///
  /// @throws ProblemException `no_such_shard`
  public ShardSpec shard(String name) {
    ShardSpec shard = shards.get(name);
    if (shard == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.NO_SUCH_SHARD,
                  "the volumes file has no shard with this name; its shards are: "
                      + String.join(", ", shards.keySet()))
              .with("shard", name));
    }
    return shard;
  }

  /// The same for one of the shards.
  public VolumesSpec only(ShardSpec shard) {
    return new VolumesSpec(root, user, Map.of(shard.name(), shard), checkpoints, replicas, watch);
  }

  /// The dataset of a shard.
  public DatasetName dataset(ShardSpec shard) {
    return root.child(shard.name());
  }
}
