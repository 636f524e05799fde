package dev.pinfold.node.volume;

import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.store.Store;
import dev.pinfold.volumes.offline.MemberBinding;
import dev.pinfold.volumes.replica.ReplicaStatus;
import dev.pinfold.volumes.watch.Watcher;
import dev.pinfold.volumes.watch.alert.Alert.Phase;
import dev.pinfold.volumes.watch.alert.Severity;
import dev.pinfold.volumes.watch.measure.Measurement;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The server's ZFS dataset for the life of the process: its mount, monitoring and key rotation. A
/// cluster member needs these in every role, and adds the [VolumeWork] while it is the leader.
/// Thread-safe.
public final class LocalVolume {

  private final Volume volume;
  private final Path data;
  private final KeyScheduler rotation;
  private volatile @Nullable VolumeMonitor monitor;
  private volatile @Nullable VolumeWork work;

  private LocalVolume(Volume volume, Path data) {
    this.volume = volume;
    this.data = data;
    this.rotation = new KeyScheduler(volume);
  }

  /// Mounts the dataset. Call this before anything reads the data directory.
  /// @return null if the data directory is a plain directory
  public static @Nullable LocalVolume mount(NodeConfig config, Closing closing) {
    Volume volume = Volume.of(config);
    if (volume == null) {
      return null;
    }
    KeyScheduler.verifyOwnKey(volume, config);
    closing.add("volume key", VolumeMount.prepare(volume, config.data())::release);
    if (config.member() != null) {
      MemberBinding.claim(volume.zfs(), volume.place().dataset(), config.databaseDirectory());
    }
    return new LocalVolume(volume, config.data());
  }

  /// Starts monitoring and key rotation, and returns the collector of the volume metrics.
  public MultiCollector start(Clock clock, Closing closing) {
    rotation.start(clock, closing);
    VolumeMonitor started = VolumeMonitor.start(volume, data, () -> work, clock);
    if (started != null) {
      closing.add("volume monitor", started::close);
    }
    monitor = started;
    return new VolumeMetrics(this::watched, this::replicas, clock);
  }

  /// Starts the leader's work, which `closing` stops.
  VolumeWork lead(Store store, CheckpointMetrics metrics, Closing closing) {
    VolumeWork started = VolumeWork.start(volume, store, metrics, closing);
    work = started;
    closing.add("volume work", () -> work = null);
    return started;
  }

  private List<ReplicaStatus> replicas() {
    VolumeWork leading = work;
    return leading == null ? List.of() : leading.replicas();
  }

  /// Returns the last monitoring result. Null before the first one, or without monitoring.
  private Watcher.@Nullable Found watched() {
    VolumeMonitor running = monitor;
    return running == null ? null : running.last();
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
    List<Alert> alerts = new ArrayList<>(rotation.alerts());
    Watcher.Found found = watched();
    if (found != null) {
      found.alerts().stream()
          .filter(alert -> alert.phase() == Phase.FIRING)
          .forEach(alert -> alerts.add(new Alert("volumes", alert.rule(), alert.subject(), "")));
    }
    return alerts;
  }

  /// Describes the first ten firing alerts above the severity `info`, for the other members.
  public Stream<String> warnings() {
    return alerts().stream()
        .filter(alert -> !isInformational(alert))
        .limit(10)
        .map(alert -> "ZFS alert " + alert.name() + " on " + alert.subject());
  }

  private boolean isInformational(Alert alert) {
    return volume.spec().watch().rules().stream()
        .anyMatch(rule -> rule.name().equals(alert.name()) && rule.severity() == Severity.INFO);
  }
}
