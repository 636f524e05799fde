package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.volumes.checkpoint.Catalogue;
import dev.pinfold.volumes.checkpoint.Checkpoint;
import dev.pinfold.volumes.checkpoint.Pruning;
import dev.pinfold.volumes.checkpoint.SnapshotSpace;
import dev.pinfold.volumes.tool.DatasetName;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `pinfold zfs space`.
@Command(
    name = "space",
    description = {
      "Shows the disk space used by snapshots.",
      "Reports each shard and the total. Data deleted after the oldest snapshot stays on disk until",
      "retention destroys the snapshots that contain it. Given two checkpoints, shows the space that",
      "destroying them and all between them would free."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs space",
      "  pinfold zfs space pinfold_20261101T000000Z_s1 pinfold_20261107T000000Z_s90"
    })
final class SpaceCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin VolumeOptions options = new VolumeOptions();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FROM",
      description = "The first checkpoint of the range.")
  @Nullable String from;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TO",
      description = "The last checkpoint of the range.")
  @Nullable String to;

  @Override
  public Integer call() {
    Output output = common.output();
    Volume volume = options.volume();
    String first = from;
    if (first == null) {
      shards(volume, output);
    } else {
      range(volume, first, to == null ? first : to, output);
    }
    return ExitCode.DONE.number();
  }

  private static void shards(Volume volume, Output output) {
    List<DatasetName> datasets =
        volume.spec().shards().values().stream().map(volume.spec()::dataset).toList();
    SnapshotSpace space = SnapshotSpace.of(volume.zfs(), volume.spec().root(), datasets);
    for (DatasetName dataset : datasets) {
      SnapshotSpace.OfShard one = space.shards().get(dataset);
      if (one == null) {
        output.note(dataset + " does not exist");
        continue;
      }
      Instant oldest = one.oldest();
      if (output.isJson()) {
        output.json(
            Json.object(
                "dataset",
                dataset.text(),
                "bytes",
                one.bytes(),
                "snapshots",
                one.snapshots(),
                "removed_since",
                oldest == null ? "" : oldest.toString()));
      } else {
        output.line(
            String.format(
                "%-40s %10s in %d snapshots%s",
                dataset,
                SizeText.of(one.bytes()),
                one.snapshots(),
                oldest == null ? "" : "; they still contain data deleted since " + oldest));
      }
    }
    if (output.isJson()) {
      output.json(Json.object("total_bytes", space.bytes()));
    } else {
      output.line(String.format("%-40s %10s", "total", SizeText.of(space.bytes())));
    }
  }

  private static void range(Volume volume, String from, String to, Output output) {
    Catalogue catalogue = new Catalogue(volume.zfs().tool());
    Checkpoint first = catalogue.find(volume.place().dataset(), from);
    Checkpoint last = catalogue.find(volume.place().dataset(), to);
    List<String> names =
        catalogue.of(volume.place().dataset()).stream()
            .filter(
                one -> one.createTxg() >= first.createTxg() && one.createTxg() <= last.createTxg())
            .map(one -> one.snapshot().toString())
            .toList();
    long bytes = new Pruning(volume.zfs(), volume.place()).reclaimed(names);
    if (output.isJson()) {
      output.json(Json.object("checkpoints", names.size(), "reclaimed_bytes", bytes));
    } else {
      output.line(names.size() + " would be freed" + SizeText.of(bytes) + " would be free");
    }
  }
}
