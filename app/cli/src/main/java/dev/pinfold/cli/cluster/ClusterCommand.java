package dev.pinfold.cli.cluster;

import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.setup.ClusterInitCommand;
import dev.pinfold.cli.setup.RenewCommand;
import java.util.List;
import picocli.CommandLine;

/// `pinfold cluster`.
public final class ClusterCommand {

  public static final String NAME = "cluster";

  private ClusterCommand() {}

  /// Returns the command group, given the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("init", ClusterInitCommand::new)
            .with("status", StatusCommand::new)
            .with("add", MemberCommands.Add::new)
            .with("remove", MemberCommands.Remove::new)
            .with("transfer", MemberCommands.Transfer::new)
            .with("compare", CompareCommand::new)
            .with("check-network", CheckNetworkCommand::new)
            .with("certify", CertifyCommand::new)
            .with("renew", RenewCommand::new)
            .with("recover", RecoverCommand::new)
            .with("shards", ShardsCommand::new)
            .with("plan", PlacementCommands.Plan::new)
            .with("apply", PlacementCommands.Apply::new)
            .with("split", PlacementCommands.Split::new)
            .with("drain", PlacementCommands.Drain::new)
            .withGroup("home", HomeCommands::commandLine)
            .with("share", RegionCommands.Share::new)
            .with("locate", RegionCommands.Locate::new)
            .with("move-tag", RegionCommands.MoveTag::new)
            .with("backup", ContentCommands.Backup::new)
            .with("restore", ContentCommands.Restore::new)
            .with("load", ContentCommands.Load::new),
        arguments,
        "Manages the nodes of a cluster and the shards of its documents.",
        "",
        "Examples:",
        "  MEMBERS=one=10.0.0.1:9098,two=10.0.0.2:9098,three=10.0.0.3:9098",
        "  pinfold cluster init --to site $MEMBERS",
        "  pinfold serve --config site/one/pinfold.yaml",
        "  pinfold cluster status",
        "  pinfold cluster shards");
  }
}
