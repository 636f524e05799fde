package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.volumes.keys.Keys;
import dev.pinfold.volumes.layout.LayoutPlanner;
import dev.pinfold.volumes.move.ShardMove;
import dev.pinfold.volumes.plan.Execution;
import dev.pinfold.volumes.plan.Plan;
import dev.pinfold.volumes.plan.PlanFile;
import dev.pinfold.volumes.spec.VolumesSpec;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Zfs;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that make the datasets match the volumes file.
final class LayoutCommands {

  private LayoutCommands() {}

  static void addTo(Subcommands commands) {
    commands
        .with("plan", PlanCommand::new)
        .with("apply", Apply::new)
        .with("move", Move::new)
        .with("destroy", Destroy::new)
        .with("ipfs", IpfsCommand::new);
  }

  /// The ZFS of this machine.
  ///
  /// @throws dev.pinfold.base.ProblemException `zfs_tool_missing`, `zfs_feature_missing`
  static Zfs zfs() {
    Zfs zfs = new Zfs(new Tool(Host.HERE));
    zfs.version();
    return zfs;
  }

  @Command(
      name = "plan",
      description = {
        "Shows the commands needed to match the volumes file.",
        "The plan creates missing datasets, updates properties and delegates permissions to the",
        "server's user. It never destroys data, and this command changes nothing."
      },
      footer = {
        "",
        "Examples:",
        "  pinfold zfs plan --volumes /etc/pinfold/volumes.yaml",
        "  pinfold zfs plan --out monday.plan && pinfold zfs apply monday.plan"
      })
  static final class PlanCommand implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin SpecOptions options = new SpecOptions();

    @Option(
        names = "--out",
        paramLabel = "FILE",
        description = "Save the plan to a file, for review and a later \"apply\".")
    @Nullable Path out;

    @Override
    public Integer call() {
      Plan plan = new LayoutPlanner(zfs(), options.read()).plan();
      PlanText.print(plan, common.output());
      if (out != null) {
        PlanFile.write(plan, out);
      }
      return ExitCode.DONE.number();
    }
  }

  @Command(
      name = "apply",
      description = {
        "Applies the current plan, or a saved one.",
        "A saved plan is rejected if the pool has changed since. Run the command again to resume an",
        "interrupted plan."
      },
      footer = {"", "Examples:", "  pinfold zfs apply", "  pinfold zfs apply monday.plan"})
  static final class Apply implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin SpecOptions options = new SpecOptions();

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "PLAN",
        description = "A saved plan file.")
    @Nullable Path file;

    @Override
    public Integer call() {
      Output output = common.output();
      Zfs zfs = zfs();
      LayoutPlanner planner = new LayoutPlanner(zfs, options.read());
      Plan approved = file == null ? planner.plan() : PlanFile.read(file);
      int steps =
          new Execution(zfs.tool(), Keys::input, step -> output.note("+ " + step.command()))
              .run(approved, planner::plan, false);
      if (output.isJson()) {
        output.json(Json.object("steps", steps, "notes", approved.notes()));
      } else {
        approved.notes().forEach(note -> output.line("note: " + note));
      }
      output.note(steps == 0 ? "nothing to do" : "done");
      return ExitCode.DONE.number();
    }
  }

  @Command(
      name = "destroy",
      description = {
        "Destroys a shard's dataset and checkpoints.",
        "The shard must first be removed from the volumes file. Its replicas are kept."
      },
      footer = {
        "",
        "Examples:",
        "  pinfold zfs destroy old          shows what would be destroyed",
        "  pinfold zfs destroy old --yes"
      })
  static final class Destroy implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin SpecOptions options = new SpecOptions();

    @Parameters(
        index = "0",
        paramLabel = "SHARD",
        description = "The shard's former name in the volumes file.")
    String shard = "";

    @Option(names = "--yes", description = "Confirm the destruction.")
    boolean yes;

    @Override
    public Integer call() {
      Zfs zfs = zfs();
      LayoutPlanner planner = new LayoutPlanner(zfs, options.read());
      Plan plan = planner.removal(shard);
      destroy(plan, () -> planner.removalLeft(shard), yes, zfs, common.output());
      return ExitCode.DONE.number();
    }
  }

  /// Prints a plan that destroys, and does it if that is really wanted.
  private static void destroy(
      Plan plan, Supplier<Plan> again, boolean yes, Zfs zfs, Output output) {
    PlanText.print(plan, output);
    if (yes) {
      new Execution(zfs.tool(), Keys::input, _ -> {}).run(plan, again, true);
    } else if (!plan.isEmpty()) {
      output.note("nothing was changed; add --yes to proceed");
    }
  }

  @Command(
      name = "move",
      description = {
        "Rewrites a shard into a new dataset, to change its tier or key.",
        "The new dataset follows the volumes file. The server must be stopped. The copy is verified",
        "before it replaces the shard's dataset, which is kept as SHARD.previous. Run the command again",
        "to resume an interrupted move."
      },
      footer = {
        "",
        "Examples:",
        "  pinfold zfs move main",
        "  pinfold zfs move main --discard          shows what would be destroyed",
        "  pinfold zfs move main --discard --yes"
      })
  static final class Move implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin SpecOptions options = new SpecOptions();

    @Parameters(
        index = "0",
        paramLabel = "SHARD",
        description = "The shard's name in the volumes file.")
    String shard = "";

    @Option(names = "--discard", description = "Destroy the dataset left by an earlier move.")
    boolean discard;

    @Option(names = "--yes", description = "Confirm the destruction.")
    boolean yes;

    @Override
    public Integer call() {
      Output output = common.output();
      Zfs zfs = zfs();
      VolumesSpec spec = options.read();
      ShardMove move = new ShardMove(zfs, spec, spec.shard(shard), Keys::input, output::note);
      if (discard) {
        destroy(move.discard(), move::discard, yes, zfs, output);
        return ExitCode.DONE.number();
      }
      DatasetName previous = move.run();
      if (output.isJson()) {
        output.json(Json.object("shard", shard, "previous", previous.text()));
      }
      output.note("the shard was moved; its old data is in " + previous);
      return ExitCode.DONE.number();
    }
  }
}
