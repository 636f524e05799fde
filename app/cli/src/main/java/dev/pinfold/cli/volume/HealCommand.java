package dev.pinfold.cli.volume;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.volumes.spec.VolumesSpec;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.tool.Zfs;
import dev.pinfold.volumes.watch.Watcher;
import dev.pinfold.volumes.watch.heal.Healer;
import dev.pinfold.volumes.watch.heal.Journal;
import dev.pinfold.volumes.watch.heal.Recovery;
import dev.pinfold.volumes.watch.heal.RepairAction;
import dev.pinfold.volumes.watch.heal.RepairRecord;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold zfs heal`.
@Command(
    name = "heal",
    description = {
      "Shows or runs the repairs for active alerts.",
      "With --yes, runs the repairs that a server would run automatically, and those for the named",
      "rules. It never rolls back or changes a vdev. Exits with 1 if a repair or measurement failed."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs heal",
      "  pinfold zfs heal --yes",
      "  pinfold zfs heal files_damaged --copy /mnt/copy/db --yes"
    })
final class HealCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin SpecOptions options = new SpecOptions();

  @Parameters(
      arity = "0..*",
      paramLabel = "RULE",
      description = "Repair only the alerts of these rules, as listed by \"pinfold zfs alerts\".")
  List<String> rules = new ArrayList<>();

  @Option(
      names = "--copy",
      paramLabel = "DIR",
      description = "A database, such as a mounted replica, from which to replace damaged tables.")
  List<Path> copies = new ArrayList<>();

  @Option(names = "--yes", description = "Run the repairs.")
  boolean yes;

  @Override
  public Integer call() {
    Output output = common.output();
    VolumesSpec spec = options.read();
    rules.forEach(rule -> verifyKnown(spec, rule));
    Zfs zfs = LayoutCommands.zfs();
    ShardRepairs cures = new ShardRepairs(spec, zfs, copies);
    Healer healer =
        new Healer(
            zfs.tool(),
            WatchCommands.measuring(spec),
            cures,
            Journal.in(spec.watch().state()),
            InstantSource.system());
    Watcher.Found now = WatchCommands.look(spec);
    boolean well = Unmeasured.print(now.measurement(), output);
    boolean waits = false;
    boolean found = false;
    for (AlertText.Ruled one : AlertText.of(now, spec)) {
      FailureType failure = one.rule().failure();
      boolean named = rules.contains(one.rule().name());
      if (failure == null || !(rules.isEmpty() || named)) {
        continue;
      }
      found = true;
      Recovery recovery = Recovery.of(failure);
      boolean does = yes && (named || recovery.automatic());
      AlertText.print(one, output);
      if (!does && recovery.cure() instanceof RepairAction.Prune) {
        cures.pruning().forEach(plan -> PlanText.print(plan, output));
      }
      for (RepairRecord deed : healer.byHand(failure, one.alert().subject(), !does)) {
        print(one.rule().name(), deed, output);
        well &=
            deed.outcome() != RepairRecord.Outcome.FAILED
                && deed.outcome() != RepairRecord.Outcome.REFUSED;
        waits |= deed.outcome() == RepairRecord.Outcome.PLANNED;
      }
    }
    if (!found) {
      output.note("nothing to repair");
    } else if (waits) {
      output.note(
          yes
              ? "to run a planned repair, name its rule: pinfold zfs heal RULE --yes"
              : "nothing was changed; add --yes to proceed");
    }
    return (well ? ExitCode.DONE : ExitCode.NOT_FOUND).number();
  }

  private static void verifyKnown(VolumesSpec spec, String name) {
    if (spec.watch().rules().stream().noneMatch(rule -> rule.name().equals(name))) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.NO_SUCH_RULE,
                  "unknown rule; the rules are: "
                      + String.join(
                          ", ", spec.watch().rules().stream().map(rule -> rule.name()).toList()))
              .with("rule", name));
    }
  }

  private static void print(String rule, RepairRecord deed, Output output) {
    String outcome = deed.outcome().name().toLowerCase(Locale.ROOT);
    if (output.isJson()) {
      output.json(
          Json.object(
              "rule",
              rule,
              "subject",
              deed.subject(),
              "what",
              deed.what(),
              "outcome",
              outcome,
              "detail",
              deed.detail()));
    } else {
      output.line(
          "  "
              + outcome
              + ": "
              + deed.what()
              + (deed.detail().isEmpty() ? "" : ": " + deed.detail()));
    }
  }
}
