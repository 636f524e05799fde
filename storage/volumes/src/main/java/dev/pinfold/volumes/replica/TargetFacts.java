package dev.pinfold.volumes.replica;

import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state of the receiving side.
///
/// @param exists whether the dataset exists, even if incomplete
/// @param generation the number of promotions in its history; see [Promotion]
/// @param snapshots its snapshots, in the order received
/// @param token the resume token of a partially received stream, or null
/// @param written the bytes written since the last snapshot; any such write is a divergence
/// @param holds the hold tags of held snapshots, by snapshot GUID
public record TargetFacts(
    DatasetName dataset,
    boolean exists,
    long generation,
    List<Snapshot> snapshots,
    @Nullable String token,
    long written,
    Map<String, Set<String>> holds) {

  public TargetFacts {
    snapshots = List.copyOf(snapshots);
    holds = Map.copyOf(holds);
  }

  /// The facts of a dataset that is not there.
  static TargetFacts missing(DatasetName dataset) {
    return new TargetFacts(dataset, false, 0, List.of(), null, 0, Map.of());
  }

  /// Returns the newest snapshot, or null.
  @Nullable Snapshot last() {
    return snapshots.isEmpty() ? null : snapshots.getLast();
  }
}
