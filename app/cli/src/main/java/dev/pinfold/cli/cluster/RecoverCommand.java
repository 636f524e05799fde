package dev.pinfold.cli.cluster;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.node.StandaloneConversion;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.replication.Survivor;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold cluster recover`.
@Command(
    name = "recover",
    description = "Lets a stopped member go on alone, when a majority is gone for good.",
    footer = {
      "",
      "Examples:",
      "  pinfold cluster recover --data DIR           says what may be lost",
      "  pinfold cluster recover --data DIR --yes",
      "Of several members that are left, take the one with the greatest commit."
    })
final class RecoverCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Option(names = "--yes", description = "Do it.")
  boolean yes;

  @Override
  public Integer call() {
    if (!StandaloneConversion.ofSurvivor(node.read(), this::consent)) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CONFLICT, "not_confirmed", "nothing was changed")
              .with(NextStep.DETAIL, "if the others are gone for good, say it again with --yes"));
    }
    Output output = common.output();
    output.note("This is now the database of a single server. Next:");
    output.note(
        "  start it with only itself in --cluster; `pinfold cluster add` lets empty members join");
    output.note("  `pinfold backup release-unpins` when the pins are as they should be");
    return ExitCode.DONE.number();
  }

  private boolean consent(Survivor.Findings found) {
    Output output = common.output();
    output.thing(
        Json.object(
            "member",
            found.name(),
            "commit",
            found.commit(),
            "time",
            found.time().toString(),
            "others",
            found.others(),
            "damage",
            found.damage()),
        Long.toString(found.commit()),
        "This member has all changes up to commit "
            + found.commit()
            + ", of "
            + found.time()
            + ".");
    output.flush();
    if (!found.damage().isEmpty()) {
      output.note("It may have had more: " + found.damage() + ".");
    }
    output.note(
        "What the others have acknowledged after that is lost, and changes that were never acknowledged may stay.");
    output.note(
        "They must never start with their data again: "
            + String.join(", ", found.others().keySet()));
    if (yes) {
      found.others().forEach((name, address) -> verifyGone(MemberAddress.of(name + "=" + address)));
    }
    return yes;
  }

  private static void verifyGone(MemberAddress other) {
    if (other.answers()) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CONFLICT, "member_runs", other + " is not gone")
              .with(
                  NextStep.DETAIL,
                  "stop all members first; if a majority can run, nothing needs recovering"));
    }
  }
}
