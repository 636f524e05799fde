package dev.pinfold.node.volume;

import dev.pinfold.documents.Database;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.store.Store;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.volumes.replica.PausedSnapshots;
import dev.pinfold.volumes.replica.ReplicaStatus;
import dev.pinfold.volumes.replica.Replicator;
import dev.pinfold.volumes.replica.TargetRetention;
import dev.pinfold.volumes.spec.Grid;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The leader's work on its ZFS dataset: checkpoints and replication, which both pause commits.
/// @param replicator null without replicas
record VolumeWork(
    CheckpointScheduler checkpoints, @Nullable Replicator replicator, Instant started) {

  /// Starts the work. At shutdown, a running checkpoint completes, and a running send resumes
  /// after the next startup.
  static VolumeWork start(Volume volume, Store store, CheckpointMetrics metrics, Closing closing) {
    Clock clock = store.services().clock();
    ConfirmedClock confirmed = store.services().confirmedClock();
    CheckpointScheduler checkpoints =
        new CheckpointScheduler(
            volume, store.backends()::database, metrics, clock, confirmed::isConfirmed);
    closing.add("checkpoints", checkpoints::close);
    checkpoints.start();
    Database open = store.backends().database();
    Replicator replicator = null;
    if (open != null && !volume.spec().replicas().isEmpty()) {
      TargetRetention retention =
          new TargetRetention(Grid.parse(volume.spec().checkpoints().keep()));
      // The other shards in the file are replicated by their own servers.
      replicator =
          new Replicator(
              volume.spec().only(volume.shard()),
              new PausedSnapshots(
                  volume.spec(), volume.zfs().tool(), Map.of(volume.shard().name(), open), clock),
              all -> confirmed.isConfirmed() ? retention.apply(all) : List.of(),
              clock);
      closing.add("volume replication", replicator::close);
      replicator.start();
    }
    return new VolumeWork(checkpoints, replicator, clock.instant());
  }

  /// Returns the status of each ZFS replica.
  List<ReplicaStatus> replicas() {
    return replicator == null ? List.of() : replicator.statuses();
  }
}
