package dev.pinfold.node.volume;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.parts.VolumesResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import java.time.Instant;
import java.util.List;

/// The ZFS dataset under the data directory, with its checkpoints, replicas and monitoring.
public final class VolumesPart implements Part {

  @Override
  public Routes<?> routes() {
    return VolumesResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    Volume volume = Volume.of(config);
    if (volume == null) {
      return context ->
          new Running(
              VolumesResource.ROUTES.bind(new VolumesResource(null, null, context.audit())),
              List::of);
    }
    closing.add("volume key", VolumeMount.prepare(volume, config.data())::release);
    return context -> {
      CheckpointMetrics metrics = new CheckpointMetrics();
      VolumeWork work = VolumeWork.start(volume, context.store(), metrics, context.closing());
      return new Running(
          VolumesResource.ROUTES.bind(
              new VolumesResource(work::status, work.checkpoints(), context.audit())),
          work::alerts,
          metrics,
          new VolumeMetrics(work::watched, work::replicas, context.store().services().clock()));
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
