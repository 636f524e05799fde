package dev.pinfold.cli.backup;

import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.Subcommands;
import java.util.List;
import picocli.CommandLine;

/// `pinfold backup`.
public final class BackupCommand {

  public static final String NAME = "backup";

  private BackupCommand() {}

  /// Returns the command group, given the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("status", StatusCommand::new)
            .with("ls", ListCommand::new)
            .with("verify", VerifyCommand::new)
            .with("prune", PruneCommand::new)
            .withGroup(ContentCommand.NAME, ContentCommand::commandLine)
            .with("allow-timeline", AllowTimelineCommand::new)
            .with("release-unpins", ReleaseCommand::new)
            .with("declare-replacement", DeclareReplacementCommand::new)
            .with("mark-restored", MarkRestoredCommand::new),
        arguments,
        "Shows, verifies and prunes the continuous backup.",
        "",
        "Examples:",
        "  pinfold serve --set backup.to=/mnt/backup/pins",
        "  pinfold backup verify",
        "To restore a backup, use \"pinfold restore\".");
  }
}
