package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.pinbackup.PendingRestoreMark;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.volumes.checkpoint.Catalogue;
import dev.pinfold.volumes.checkpoint.Checkpoint;
import dev.pinfold.volumes.checkpoint.Rollback;
import dev.pinfold.volumes.plan.PlanFile;
import dev.pinfold.volumes.tool.Snapshot;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold zfs rollback`.
@Command(
    name = "rollback",
    description = {
      "Rolls a stopped database back to a checkpoint, in place.",
      "All later commits, snapshots and bookmarks are LOST; the command lists them, and changes",
      "nothing without --yes. \"pinfold zfs restore\" is the non-destructive alternative.",
      "A cluster member cannot be rolled back."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs rollback pinfold_20261121T203105Z_s123456        dry run",
      "  pinfold zfs rollback pinfold_20261121T203105Z_s123456 --yes  roll back"
    })
final class RollbackCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin VolumeOptions options = new VolumeOptions();

  @Parameters(paramLabel = "CHECKPOINT", description = "Checkpoint name, or latest.")
  String checkpoint = "";

  @Option(names = "--dry-run", description = "Show what would be lost (the default).")
  boolean dryRun;

  @Option(names = "--yes", description = "Perform the rollback.")
  boolean yes;

  @Override
  public Integer call() throws IOException {
    if (dryRun && yes) {
      throw common.usage("--dry-run and --yes cannot be used together");
    }
    Output output = common.output();
    NodeConfig config = options.config();
    Volume volume = VolumeOptions.volume(config);
    if (config.member() != null) {
      throw Rollback.memberRefusal(volume.place().dataset());
    }
    Checkpoint one = new Catalogue(volume.zfs().tool()).find(volume.place().dataset(), checkpoint);
    Rollback rollback = new Rollback(volume.zfs(), volume.place(), one);
    Rollback.Loss loss = rollback.loss();
    print(loss, output);
    if (yes) {
      rollback.run(loss, step -> output.note(step.command().toString()));
      PendingRestoreMark.write(rollback.directory(), one.time(), RestoreMark.Role.REPLACEMENT);
      output.note("done: the database is at commit " + one.sequence());
    } else if (loss.isBlocked()) {
      output.note("cannot roll back while later snapshots have holds or clones");
    } else {
      output.note("nothing was changed; add --yes to proceed");
    }
    return ExitCode.DONE.number();
  }

  private static void print(Rollback.Loss loss, Output output) {
    if (output.isJson()) {
      output.json(json(loss));
      return;
    }
    Long commits = loss.commits();
    output.line(
        commits == null
            ? "the number of commits that would be lost is unknown because the database cannot be opened"
            : commits
                + " commits would be lost: the database is at "
                + loss.sequence()
                + ", the checkpoint at "
                + loss.to().sequence());
    for (Snapshot snapshot : loss.snapshots()) {
      output.line("later snapshot " + snapshot.name() + ", created " + snapshot.creation());
    }
    for (Snapshot bookmark : loss.bookmarks()) {
      output.line("later bookmark " + bookmark.name() + ", created " + bookmark.creation());
    }
    loss.holds().forEach((name, tags) -> output.line("hold on " + name + ": " + tags));
    loss.clones().forEach((name, clones) -> output.line("clone of " + name + ": " + clones));
    PlanText.print(loss.plan(), output);
  }

  private static Map<String, Object> json(Rollback.Loss loss) {
    Map<String, Object> holds = new HashMap<>();
    loss.holds().forEach((name, tags) -> holds.put(name.toString(), List.copyOf(tags)));
    Map<String, Object> clones = new HashMap<>();
    loss.clones()
        .forEach(
            (name, all) ->
                clones.put(name.toString(), all.stream().map(Object::toString).toList()));
    Map<String, Object> json =
        Json.object(
            "checkpoint",
            loss.to().name(),
            "snapshots",
            loss.snapshots().stream().map(one -> one.name().toString()).toList(),
            "bookmarks",
            loss.bookmarks().stream().map(one -> one.name().toString()).toList(),
            "holds",
            holds,
            "clones",
            clones,
            "blocked",
            loss.isBlocked(),
            "plan",
            PlanFile.json(loss.plan()));
    Long commits = loss.commits();
    if (commits != null) {
      json.put("commits_lost", commits);
    }
    return json;
  }
}
