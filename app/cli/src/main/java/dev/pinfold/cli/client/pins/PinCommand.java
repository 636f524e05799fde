package dev.pinfold.cli.client.pins;

import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.Subcommands;
import java.util.List;
import picocli.CommandLine;

/// `pinfold pin`.
public final class PinCommand {

  public static final String NAME = "pin";

  private PinCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("add", PinAddCommand::new)
            .with("rm", PinRemoveCommand::new)
            .with("ls", PinListCommand::new)
            .with("status", PinStatusCommand::new)
            .with("access", PinAccessCommand::new)
            .with("recover", PinRecoverCommand::new)
            .with("update", PinUpdateCommand::new),
        arguments,
        "Adds, removes, lists and retries pins.",
        "",
        "Examples:",
        "  pinfold pin add --name photos QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG",
        "  pinfold pin status --filter pin_error",
        "The commands and options follow ipfs-cluster-ctl.");
  }
}
