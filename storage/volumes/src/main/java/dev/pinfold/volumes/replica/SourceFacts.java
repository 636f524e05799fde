package dev.pinfold.volumes.replica;

import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state of the sending side.
///
/// @param generation the number of promotions in its history; see [Promotion]
/// @param isEncrypted whether the dataset is encrypted, and therefore sent raw
/// @param snapshots its snapshots, in creation order
/// @param bookmarks its bookmarks, in creation order
/// @param holds the hold tags of held snapshots, by snapshot GUID
public record SourceFacts(
    DatasetName dataset,
    long generation,
    boolean isEncrypted,
    List<Snapshot> snapshots,
    List<Snapshot> bookmarks,
    Map<String, Set<String>> holds) {

  public SourceFacts {
    snapshots = List.copyOf(snapshots);
    bookmarks = List.copyOf(bookmarks);
    holds = Map.copyOf(holds);
  }

  /// Returns the newest snapshot that contains a consistent database, or null.
  @Nullable Snapshot newest() {
    return snapshots.reversed().stream()
        .filter(snapshot -> ReplicaNames.isSent(snapshot.name().name()))
        .findFirst()
        .orElse(null);
  }

  @Nullable Snapshot snapshot(String guid) {
    return byGuid(snapshots, guid);
  }

  /// What a stream can be relative to: the snapshot, or else a bookmark of it; null if both are
  /// gone.
  @Nullable Snapshot base(String guid) {
    Snapshot snapshot = snapshot(guid);
    return snapshot == null ? byGuid(bookmarks, guid) : snapshot;
  }

  private static @Nullable Snapshot byGuid(List<Snapshot> all, String guid) {
    return all.stream().filter(one -> one.guid().equals(guid)).findFirst().orElse(null);
  }
}
