package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.volumes.checkpoint.Catalogue;
import dev.pinfold.volumes.checkpoint.Checkpoint;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold zfs checkpoints`.
@Command(
    name = "checkpoints",
    description = {
      "Lists a shard's checkpoints.",
      "Shows each one's name, time, last commit and exclusively used bytes.",
      "An \"unfinished\" checkpoint was left by a killed process and will be pruned."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs checkpoints",
      "  pinfold zfs checkpoints --shard main --json"
    })
final class CheckpointsCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin VolumeOptions options = new VolumeOptions();

  @Override
  public Integer call() {
    Output output = common.output();
    Volume volume = options.volume();
    List<Checkpoint> all = new Catalogue(volume.zfs().tool()).of(volume.place().dataset());
    for (Checkpoint one : all) {
      if (output.isJson()) {
        output.json(CheckpointText.json(one));
      } else {
        output.line(CheckpointText.line(one));
      }
    }
    if (all.isEmpty()) {
      output.note("no checkpoints yet; create one with: pinfold zfs checkpoint");
    } else {
      output.note("to see their disk usage and age, run: pinfold zfs space");
    }
    return ExitCode.DONE.number();
  }
}
