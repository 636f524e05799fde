package dev.pinfold.cli.volume;

import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.Subcommands;
import java.util.List;
import picocli.CommandLine;

/// `pinfold zfs`.
public final class ZfsGroup {

  public static final String NAME = "zfs";

  private ZfsGroup() {}

  /// Builds the command group for the arguments that follow its name.
  public static CommandLine commandLine(List<String> arguments) {
    Subcommands commands = new Subcommands();
    // One line for each subject, so that what is added to one is not in the way of others.
    LayoutCommands.addTo(commands);
    checkpoints(commands);
    ReplicaCommands.addTo(commands);
    WatchCommands.addTo(commands);
    return CommandGroup.commandLine(
        NAME,
        commands,
        arguments,
        "Manages the ZFS datasets that store databases and IPFS content.",
        "",
        "Destructive commands perform a dry run unless you pass --yes.",
        "The configuration selects the volumes file (volumes.file) and the shard (volumes.shard).",
        "",
        "Examples:",
        "  pinfold zfs plan --volumes /etc/pinfold/volumes.yaml",
        "  pinfold zfs apply",
        "  pinfold zfs ipfs tank/ipfs --tier cold",
        "  pinfold zfs status",
        "  pinfold zfs checkpoint",
        "  pinfold zfs checkpoints",
        "  pinfold zfs verify latest",
        "  pinfold zfs inspect latest find pins '{\"name\": \"a\"}'");
  }

  private static void checkpoints(Subcommands commands) {
    commands
        .with("checkpoint", CheckpointCommand::new)
        .with("checkpoints", CheckpointsCommand::new)
        .with("inspect", InspectCommand::new)
        .with("verify", VerifyCommand::new)
        .with("restore", RestoreCommand::new)
        .with("rollback", RollbackCommand::new)
        .with("prune", PruneCommand::new)
        .with("hold", HoldCommands.Hold::new)
        .with("release", HoldCommands.Release::new)
        .with("space", SpaceCommand::new);
  }
}
