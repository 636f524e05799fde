package dev.pinfold.cli.cluster;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.member.StandaloneConversion;
import dev.pinfold.replication.Survivor;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold cluster recover`.
@Command(
    name = "recover",
    description = "Recovers from permanent quorum loss by making a stopped member standalone.",
    footer = {
      "",
      "Examples:",
      "  pinfold cluster recover --data DIR           show what may be lost",
      "  pinfold cluster recover --data DIR --yes",
      "If several members survive, use the one with the highest commit number."
    })
final class RecoverCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Option(names = "--yes", description = "Perform the recovery instead of only showing its effect.")
  boolean yes;

  @Override
  public Integer call() {
    if (!StandaloneConversion.ofSurvivor(node.read(), this::consent)) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CONFLICT, "not_confirmed", "nothing was changed")
              .with(
                  NextStep.DETAIL,
                  "if the other members are permanently lost, run the command again with --yes"));
    }
    Output output = common.output();
    output.note("This is now the database of a single server. Next:");
    output.note(
        "  start it as the only member in --cluster, then add empty members with `pinfold cluster add`");
    output.note("  check the pins, then run `pinfold backup release-unpins`");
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
            + ", written at "
            + found.time()
            + ".");
    output.flush();
    if (!found.damage().isEmpty()) {
      output.note("It may have lost later changes: " + found.damage() + ".");
    }
    output.note(
        "Later changes that other members acknowledged will be lost, and unacknowledged changes may be kept.");
    output.note(
        "Never restart these members with their old data: "
            + String.join(", ", found.others().keySet()));
    if (yes) {
      found.others().forEach((name, address) -> verifyGone(MemberAddress.of(name + "=" + address)));
    }
    return yes;
  }

  private static void verifyGone(MemberAddress other) {
    if (other.answers()) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CONFLICT, "member_runs", other + " is still running")
              .with(
                  NextStep.DETAIL,
                  "stop all members first; if a majority can run, no recovery is needed"));
    }
  }
}
