package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.volumes.checkpoint.Pruning;
import dev.pinfold.volumes.checkpoint.Retention;
import dev.pinfold.volumes.spec.Grid;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold zfs prune`.
@Command(
    name = "prune",
    description = {
      "Destroys checkpoints that the retention policy does not keep.",
      "Changes nothing without --yes. The newest checkpoint and those with holds or clones are always",
      "kept. Snapshots that Pinfold did not create are ignored."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs prune                        dry run, with reasons",
      "  pinfold zfs prune --yes",
      "  pinfold zfs prune --keep '24x1h | 7x1d'  dry run of another policy"
    })
final class PruneCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin VolumeOptions options = new VolumeOptions();

  @Option(
      names = "--keep",
      paramLabel = "GRID",
      description = "The retention policy (default: checkpoints.keep in the volumes file).")
  @Nullable String keep;

  @Option(names = "--dry-run", description = "Show what would be destroyed (the default).")
  boolean dryRun;

  @Option(names = "--yes", description = "Destroy the checkpoints.")
  boolean yes;

  @Override
  public Integer call() {
    if (dryRun && yes) {
      throw common.usage("--dry-run and --yes cannot be used together");
    }
    Output output = common.output();
    Volume volume = options.volume();
    Grid grid = Grid.parse(keep == null ? volume.spec().checkpoints().keep() : keep);
    Pruning pruning = new Pruning(volume.zfs(), volume.place());
    Pruning.Decision decision = pruning.decide(grid);
    for (Retention.Fate fate : decision.fates()) {
      if (output.isJson()) {
        output.json(
            Json.object(
                "checkpoint", fate.candidate().id(), "kept", fate.kept(), "why", fate.why()));
      } else if (fate.kept()) {
        output.line("# kept: " + fate.candidate().id() + ": " + fate.why());
      }
    }
    PlanText.print(decision.plan(), output);
    if (yes) {
      pruning.run(decision, grid, step -> output.note(step.command().toString()));
    } else if (!decision.plan().isEmpty()) {
      output.note("nothing was changed; add --yes to proceed");
    }
    return ExitCode.DONE.number();
  }
}
