package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.volumes.spec.ReplicaSpec;
import dev.pinfold.volumes.spec.ShardSpec;
import dev.pinfold.volumes.spec.VolumesSpec;
import dev.pinfold.volumes.watch.Watcher;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold zfs status`.
@Command(
    name = "status",
    description = {
      "Shows the status of pools, shards and replicas.",
      "Reports health, disk space, the last scrub, errors, alerts, and a forecast of when each pool",
      "fills up. The forecast needs a day of monitoring by a server. Changes nothing. Exits with 1",
      "if an alert is critical, a measurement failed, or a replica cannot receive."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs status",
      "  pinfold zfs status --json | jq 'select(.pool and .health != \"ONLINE\")'",
      "  pinfold zfs status --json | jq 'select(.alert and .severity == \"critical\")'"
    })
final class StatusCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin SpecOptions options = new SpecOptions();

  @Override
  public Integer call() {
    Output output = common.output();
    VolumesSpec spec = options.read();
    Watcher.Found found = WatchCommands.look(spec);
    VolumeText text = new VolumeText(found, output);
    found.measurement().pools().forEach(text::pool);
    for (ShardSpec shard : spec.shards().values()) {
      text.shard(shard.name(), spec.dataset(shard));
    }
    boolean well = true;
    boolean suspended =
        found.measurement().pools().values().stream().anyMatch(one -> one.status().isSuspended());
    if (suspended) {
      output.note("replicas were not queried because a pool is suspended");
    } else {
      for (ReplicaSpec replica : spec.replicas()) {
        for (ShardSpec shard : spec.shards().values()) {
          well &= ReplicasCommand.print(spec, replica, shard, output);
        }
      }
    }
    well &= Unmeasured.print(found.measurement(), output);
    List<AlertText.Ruled> alerts = AlertText.of(found, spec);
    alerts.forEach(one -> AlertText.print(one, output));
    if (alerts.isEmpty()) {
      output.note("no alerts");
    }
    well &= alerts.stream().noneMatch(AlertText.Ruled::isCritical);
    return (well ? ExitCode.DONE : ExitCode.NOT_FOUND).number();
  }
}
