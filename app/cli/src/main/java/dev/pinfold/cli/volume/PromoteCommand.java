package dev.pinfold.cli.volume;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.volumes.keys.Keys;
import dev.pinfold.volumes.plan.Execution;
import dev.pinfold.volumes.plan.Plan;
import dev.pinfold.volumes.plan.Step;
import dev.pinfold.volumes.replica.Progress;
import dev.pinfold.volumes.replica.Promotion;
import dev.pinfold.volumes.replica.Replication;
import dev.pinfold.volumes.replica.Side;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold zfs promote`.
@Command(
    name = "promote",
    description = {
      "Promotes a replica to be the writable primary.",
      "Prints the commands, and runs them with --yes. Stop the source's server first: the source is",
      "made read-only and fenced, then sends its remaining changes. If the source is unreachable, use",
      "--force with the replica's dataset name. Writes since the last replication are then lost."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs promote pinfold@cellar.example.org:backup/pinfold/main \\",
      "      --source tank/pinfold/main",
      "  pinfold zfs promote backup/pinfold/main --force backup/pinfold/main --yes"
    })
final class PromoteCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();

  @Parameters(paramLabel = "[HOST:]DATASET", description = "The replica.")
  String target = "";

  @Option(
      names = "--source",
      paramLabel = "[HOST:]DATASET",
      description = "The current primary dataset.")
  @Nullable String source;

  @Option(
      names = "--replica",
      paramLabel = "NAME",
      defaultValue = "promotion",
      description =
          "The replica's name in the source's volumes file, used for holds and bookmarks.")
  String name = "";

  @Option(
      names = "--mountpoint",
      paramLabel = "DIR",
      description = "Mountpoint of the promoted dataset.")
  @Nullable Path mountpoint;

  @Option(
      names = "--force",
      paramLabel = "DATASET",
      description = "Promote without the source; repeat the replica's dataset name to confirm.")
  @Nullable String force;

  @Option(names = "--yes", description = "Run the commands.")
  boolean yes;

  @Override
  public Integer call() {
    Output output = common.output();
    Side to = Place.side(target);
    if ((source == null) == (force == null)) {
      throw common.usage("specify either --source, or --force with the replica's dataset name");
    }
    if (force != null && !force.equals(to.dataset().text())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.NOT_CONFIRMED,
                  "the value of --force must be the replica's dataset name")
              .with("dataset", to.dataset().text()));
    }
    if (source != null) {
      Side from = Place.side(source);
      run(from, () -> Promotion.fence(from, from.dataset()), output);
      if (!yes) {
        output.line("# then the remaining changes are sent, and " + to.label());
        output.line("# becomes writable, with the next generation");
        return ExitCode.DONE.number();
      }
      new Replication(name, from, to, 0, Progress.NONE).run();
      run(to, () -> Promotion.promote(from, to, to.dataset(), mountpoint), output);
    } else {
      run(to, () -> Promotion.promote(null, to, to.dataset(), mountpoint), output);
    }
    if (yes) {
      output.note(
          to.label()
              + " is now the primary: mount it with \"zfs mount\", and start a server on"
              + " it");
      if (force != null) {
        output.note("before you start the server, run: pinfold backup mark-restored");
      }
    }
    return ExitCode.DONE.number();
  }

  private void run(Side side, Supplier<Plan> plan, Output output) {
    Plan made = plan.get();
    for (Step step : made.steps()) {
      output.line("# " + step.what());
      output.line(step.command().toString());
    }
    made.notes().forEach(note -> output.note("note: " + note));
    if (yes) {
      // What is destroyed is part of a stream that can never be whole again.
      new Execution(side.zfs().tool(), Keys::input, _ -> {}).run(made, plan, true);
    }
  }
}
