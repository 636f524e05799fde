package dev.pinfold.node.volume;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.parts.VolumesResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The ZFS dataset under the data directory, with its checkpoints, replicas and monitoring.
public final class VolumesPart implements Part {

  private final @Nullable LocalVolume memberVolume;

  /// @param memberVolume the volume that a cluster member has already mounted and started, or null
  public VolumesPart(@Nullable LocalVolume memberVolume) {
    this.memberVolume = memberVolume;
  }

  @Override
  public Routes<?> routes() {
    return VolumesResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    LocalVolume volume = memberVolume == null ? LocalVolume.mount(config, closing) : memberVolume;
    if (volume == null) {
      return context ->
          new Running(
              VolumesResource.ROUTES.bind(new VolumesResource(null, null, context.audit())),
              List::of);
    }

    return context -> {
      CheckpointMetrics metrics = new CheckpointMetrics();
      VolumeWork work = volume.lead(context.store(), metrics, context.closing());
      List<MultiCollector> collectors = new ArrayList<>(List.of(metrics));
      if (memberVolume == null) {
        // Monitoring stops first, so that it does not report or repair the shutdown's effects.
        collectors.add(volume.start(context.store().services().clock(), context.closing()));
      }
      return new Running(
          VolumesResource.ROUTES.bind(
              new VolumesResource(volume::status, work.checkpoints(), context.audit())),
          volume::alerts,
          collectors);
    };
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    String advice = "run `pinfold zfs alerts`, and see docs/operations/zfs-monitoring.md";
    return config.volumes().file() == null
        ? List.of()
        : server.alerts("volumes", "pinfold zfs status", "no volume alert is firing", advice);
  }
}
