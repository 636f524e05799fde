package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.pinbackup.PendingRestoreMark;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.volumes.checkpoint.Catalogue;
import dev.pinfold.volumes.checkpoint.Checkpoint;
import dev.pinfold.volumes.checkpoint.Restore;
import dev.pinfold.volumes.checkpoint.Verification;
import dev.pinfold.volumes.tool.DatasetName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold zfs restore`.
@Command(
    name = "restore",
    description = {
      "Restores a checkpoint to a new dataset.",
      "The result is a verified full copy. Existing datasets are never modified or overwritten."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs restore latest main-restored",
      "  pinfold zfs restore pinfold_20261121T203105Z_s123456 old --mountpoint /srv/old",
      "",
      "To use the copy, add it to the volumes file as a shard, and set the server's data directory",
      "to its mountpoint. The copy of a cluster member first needs \"pinfold cluster recover\"."
    })
final class RestoreCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin VolumeOptions options = new VolumeOptions();

  @Parameters(index = "0", paramLabel = "CHECKPOINT", description = "Checkpoint name, or latest.")
  String checkpoint = "";

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "Name of the new dataset, below the root dataset.")
  String name = "";

  @Option(
      names = "--mountpoint",
      paramLabel = "DIR",
      description = "Its mountpoint (default: below the root dataset's mountpoint).")
  @Nullable Path mountpoint;

  @Override
  public Integer call() throws IOException {
    Output output = common.output();
    Volume volume = options.volume();
    Checkpoint one = new Catalogue(volume.zfs().tool()).find(volume.place().dataset(), checkpoint);
    DatasetName target = volume.spec().root().child(name);
    Restore.Restored restored;
    try (Progress progress = output.progress("bytes", one.referenced())) {
      restored =
          new Restore(volume.zfs(), volume.place())
              .run(one, target, mountpoint, bytes -> progress.at(bytes, bytes, one.referenced()));
    }
    Path mounted = restored.mountpoint();
    if (mounted != null) {
      PendingRestoreMark.write(volume.place().database(mounted), one.time(), RestoreMark.Role.COPY);
    }
    Verification found = restored.verification();
    if (output.isJson()) {
      output.json(
          Json.object(
              "dataset",
              target.text(),
              "mountpoint",
              mounted == null ? "" : mounted.toString(),
              "verified",
              found != null,
              "good",
              found != null && found.isGood()));
    } else {
      output.line(target + (mounted == null ? "" : " at " + mounted));
    }
    if (found == null) {
      output.note("the dataset is encrypted and was not verified; load its key, then mount it:");
      output.note("  zfs load-key " + target + " && zfs mount " + target);
      output.note("before you start a server on it, run: pinfold backup mark-restored");
      return ExitCode.DONE.number();
    }
    VerifyCommand.print(found, output);
    return (found.isGood() ? ExitCode.DONE : ExitCode.NOT_FOUND).number();
  }
}
