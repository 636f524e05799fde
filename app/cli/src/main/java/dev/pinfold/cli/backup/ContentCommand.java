package dev.pinfold.cli.backup;

import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.Subcommands;
import java.util.List;
import picocli.CommandLine;

/// `pinfold backup content`.
final class ContentCommand {
  static final String NAME = "content";

  private ContentCommand() {}

  /// Returns the command group, given the arguments after its name.
  static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("status", ContentStatusCommand::new)
            .with("ls", ContentListCommand::new)
            .with("decrypt", ContentDecryptCommand::new)
            .with("take-over", ContentTakeOverCommand::new)
            .with("start-new", ContentStartNewCommand::new),
        arguments,
        "Inspects and manages the backup of the pinned content.",
        "",
        "Examples:",
        "  pinfold serve --set backup.content.to=/mnt/backup/content",
        "  pinfold backup content status",
        "Lost content is restored automatically.");
  }
}
