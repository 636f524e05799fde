package dev.pinfold.cli.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Restoration;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import java.time.Clock;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Which backup is meant: that of a server's configuration, or one that is named. A mixin.
final class ArchiveOptions {

  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--from",
      paramLabel = "URL",
      description =
          "The backup: a directory, or s3://BUCKET/PREFIX (default: backup.to of the configuration).")
  @Nullable String from;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "Its key, if it is encrypted (default: backup.key-file).")
  @Nullable String keyFile;

  /// A configuration that has a backup.
  ///
  /// @param data counts more than the configuration's directory; null for that
  NodeConfig read(CommonOptions common, @Nullable String data) {
    Map<String, String> overrides = node.overrides();
    overrides.compute("backup.to", (_, set) -> from == null ? set : from);
    overrides.compute("backup.key-file", (_, set) -> keyFile == null ? set : keyFile);
    overrides.compute("data", (_, set) -> data == null ? set : data);
    NodeConfig config = NodeConfig.read(node.file(), overrides);
    if (config.backup() == null) {
      throw common.usage(
          "name the backup with --from, or a configuration that has backup.to with --config");
    }
    return config;
  }

  BackupConfig backup(CommonOptions common) {
    return Objects.requireNonNull(read(common, null).backup());
  }

  /// A restoration that shows how far it is, and ends when the command is to.
  static Restoration restoration(Archive archive, CommonOptions common, Progress progress) {
    common.interruption().watch();
    return new Restoration(
        archive,
        Clock.systemUTC(),
        (done, all) -> {
          common.interruption().check();
          progress.at(done >> 20, done, all);
        });
  }
}
