package dev.pinfold.node.volume;

import dev.pinfold.documents.Database;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.store.Store;
import dev.pinfold.volumes.replica.PausedSnapshots;
import dev.pinfold.volumes.replica.ReplicaStatus;
import dev.pinfold.volumes.replica.Replicator;
import dev.pinfold.volumes.replica.TargetRetention;
import dev.pinfold.volumes.spec.Grid;
import dev.pinfold.volumes.watch.Watcher;
import dev.pinfold.volumes.watch.alert.Alert.Phase;
import dev.pinfold.volumes.watch.measure.Measurement;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The background work on the server's ZFS dataset: checkpoints, replication and monitoring.
/// @param replicator null without replicas
/// @param monitor null if this server does not monitor
record VolumeWork(
    CheckpointScheduler checkpoints,
    @Nullable Replicator replicator,
    @Nullable VolumeMonitor monitor) {

  /// Starts the work. At shutdown, monitoring stops first, so that it does not report or repair the
  /// shutdown's effects. A running checkpoint completes, and a running send resumes after the next
  /// startup.
  static VolumeWork start(Volume volume, Store store, CheckpointMetrics metrics, Closing closing) {
    Clock clock = store.services().clock();
    CheckpointScheduler checkpoints =
        new CheckpointScheduler(volume, store.backends()::database, metrics, clock);
    closing.add("checkpoints", checkpoints::close);
    checkpoints.start();
    Database open = store.backends().database();
    Replicator replicator = null;
    if (open != null && !volume.spec().replicas().isEmpty()) {
      // The other shards in the file are replicated by their own servers.
      replicator =
          new Replicator(
              volume.spec().only(volume.shard()),
              new PausedSnapshots(
                  volume.spec(), volume.zfs().tool(), Map.of(volume.shard().name(), open), clock),
              new TargetRetention(Grid.parse(volume.spec().checkpoints().keep())),
              clock);
      closing.add("volume replication", replicator::close);
      replicator.start();
    }
    VolumeMonitor monitor =
        VolumeMonitor.start(volume, store.config().data(), replicator, checkpoints, clock);
    if (monitor != null) {
      closing.add("volume monitor", monitor::close);
    }
    return new VolumeWork(checkpoints, replicator, monitor);
  }

  /// Returns the status of each ZFS replica.
  List<ReplicaStatus> replicas() {
    return replicator == null ? List.of() : replicator.statuses();
  }

  /// Returns the last monitoring result. Null before the first one, or without monitoring.
  Watcher.@Nullable Found watched() {
    return monitor == null ? null : monitor.last();
  }

  /// Writes pools, datasets and replicas as they were last measured.
  void status(JsonWriter json) {
    json.beginObject();
    Watcher.Found found = watched();
    if (found != null) {
      Measurement measured = found.measurement();
      json.text("measured", Rfc3339.format(measured.at())).beginArray("pools");
      measured
          .pools()
          .forEach(
              (name, pool) -> {
                json.beginObject().text("name", name).text("health", pool.status().health());
                if (pool.space() != null) {
                  json.number("used_bytes", pool.space().used())
                      .number("free_bytes", pool.space().available());
                }
                json.endObject();
              });
      json.endArray().beginArray("datasets");
      measured
          .datasets()
          .forEach(
              (name, dataset) ->
                  json.beginObject()
                      .text("name", name.toString())
                      .number("used_bytes", dataset.used())
                      .number("free_bytes", dataset.available())
                      .endObject());
      json.endArray();
    }
    json.beginArray("replicas");
    for (ReplicaStatus replica : replicas()) {
      json.beginObject()
          .text("name", replica.replica())
          .text("as_of", replica.asOf() == null ? null : Rfc3339.format(replica.asOf()))
          .text("failure", replica.problem() == null ? null : replica.problem().message())
          .endObject();
    }
    json.endArray().endObject();
  }

  /// Returns the firing alerts.
  List<Alert> alerts() {
    Watcher.Found found = watched();
    return found == null
        ? List.of()
        : found.alerts().stream()
            .filter(alert -> alert.phase() == Phase.FIRING)
            .map(alert -> new Alert("volumes", alert.rule(), alert.subject(), ""))
            .toList();
  }
}
