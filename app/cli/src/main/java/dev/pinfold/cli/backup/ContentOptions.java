package dev.pinfold.cli.backup;

import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.contentbackup.archive.OfflineArchive;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.ContentBackupConfig;
import dev.pinfold.node.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A mixin with the options that select a content backup, directly or from a server's
/// configuration.
final class ContentOptions {

  private static final int DAMAGED_SHOWN = 20;

  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--from",
      paramLabel = "URL",
      description =
          "Content backup location: a directory or s3://BUCKET/PREFIX (default: backup.content.to).")
  @Nullable String from;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "Encryption key file of the backup (default: backup.key-file).")
  @Nullable String keyFile;

  private final List<String> shown = new ArrayList<>();
  private long damaged;

  /// Runs an action on the backup.
  ///
  /// @throws ProblemException `backup_damaged`, after the action has read everything else
  void read(CommonOptions common, Consumer<OfflineArchive> action) {
    Map<String, String> overrides = node.overrides();
    overrides.compute("backup.content.to", (_, set) -> from == null ? set : from);
    overrides.compute("backup.key-file", (_, set) -> keyFile == null ? set : keyFile);
    ContentBackupConfig config = NodeConfig.read(node.file(), overrides).contentBackup();
    if (config == null) {
      throw common.usage(
          "no content backup specified: use --from, or --config with a file that sets backup.content.to");
    }
    try (Target target = Archives.target(config)) {
      action.accept(new OfflineArchive(target, Archives.key(config.key()), this::noteDamage));
    }
    if (damaged > 0) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CORRUPT,
                  ErrorCodes.BACKUP_DAMAGED,
                  "some objects of the content backup are missing or damaged; all others were read")
              .with("count", damaged)
              .with("objects", String.join(" ", shown)));
    }
  }

  private void noteDamage(String name) {
    if (damaged++ < DAMAGED_SHOWN) {
      shown.add(name);
    }
  }
}
