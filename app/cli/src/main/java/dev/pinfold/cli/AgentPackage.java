package dev.pinfold.cli;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.VersionCommand;
import dev.pinfold.cli.command.ArgumentOrder;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.server.AgentCommand;
import dev.pinfold.cli.server.DaemonDoctorCommand;
import dev.pinfold.cli.server.FollowCommand;
import java.util.List;
import picocli.CommandLine;

/// The entry point of the package `pinfold-agent`, which omits the server's libraries and the
/// commands that need them.
public final class AgentPackage {

  /// The system property that is true in this package.
  static final String PROPERTY = "pinfold.agent-package";

  private AgentPackage() {}

  /// Runs one command and exits with its exit code.
  public static void main(String[] arguments) {
    System.setProperty(PROPERTY, "true");
    Pinfold.main(arguments);
  }

  static CommandLine commandLine(Pinfold pinfold, List<String> arguments) {
    CommandLine commandLine =
        new Subcommands()
            .with("agent", AgentCommand::new)
            .with("doctor", DaemonDoctorCommand::new)
            .with("follow", FollowCommand::new)
            .with("version", VersionCommand::new)
            .of(pinfold, arguments);
    int place = ArgumentOrder.leading(arguments);
    String named = place < arguments.size() ? arguments.get(place) : "--help";
    if (!named.startsWith("-") && !commandLine.getSubcommands().containsKey(named)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.NOT_IN_AGENT_PACKAGE,
                  "the package pinfold-agent has only the commands agent, doctor, follow and version")
              .with(NextStep.DETAIL, "install the package pinfold for the other commands"));
    }
    commandLine
        .getCommandSpec()
        .usageMessage()
        .footer("", "The package pinfold has the server and the other commands.");
    return commandLine;
  }
}
