package dev.pinfold.volumes.checkpoint;

import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Snapshot;
import dev.pinfold.volumes.tool.Zfs;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The disk space used by snapshots, per shard and in total. This is what destroying all of them
/// would free. Destroying one frees less than its share, because adjacent snapshots share blocks.
///
/// @param shards the usage by dataset name
public record SnapshotSpace(Map<DatasetName, OfShard> shards) {

  /// The snapshot usage of one shard.
  ///
  /// @param bytes the bytes used only by snapshots
  /// @param snapshots the number of snapshots, including those that Pinfold did not create
  /// @param oldest the time of the oldest snapshot; data deleted since then is still on disk. Null
  ///     if the shard has no snapshots.
  public record OfShard(long bytes, int snapshots, @Nullable Instant oldest) {}

  public SnapshotSpace {
    shards = Map.copyOf(shards);
  }

  /// Looks at some datasets. Those that are not there are left out.
  public static SnapshotSpace of(Zfs zfs, DatasetName root, List<DatasetName> datasets) {
    Map<DatasetName, OfShard> shards = new LinkedHashMap<>();
    zfs.tree(root, List.of("usedbysnapshots"))
        .forEach(
            (name, dataset) -> {
              if (datasets.contains(name)) {
                List<Snapshot> all = zfs.snapshots(name);
                shards.put(
                    name,
                    new OfShard(
                        dataset.property("usedbysnapshots").number(),
                        all.size(),
                        all.isEmpty() ? null : all.getFirst().creation()));
              }
            });
    return new SnapshotSpace(shards);
  }

  /// Bytes that snapshots hold in all.
  public long bytes() {
    return shards.values().stream().mapToLong(OfShard::bytes).sum();
  }
}
