package dev.pinfold.cli.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Restoration;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.command.ServiceFiles;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import java.time.Clock;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A mixin with the options that select a backup, either directly or from a server's configuration.
final class ArchiveOptions {

  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--from",
      paramLabel = "URL",
      description = "Backup location: a directory or s3://BUCKET/PREFIX (default: backup.to).")
  @Nullable String from;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "Encryption key file of the backup (default: backup.key-file).")
  @Nullable String keyFile;

  /// Reads the configuration, which must specify a backup.
  ///
  /// @param data overrides the configured data directory, unless it is null
  NodeConfig read(CommonOptions common, @Nullable String data) {
    NodeConfig config = require(common, NodeOptions.read(node.file(), overrides(data)));
    config.backupDirectories().forEach(ServiceFiles::in);
    return config;
  }

  /// Returns whether the user named a server's configuration or admin address.
  boolean namesServer() {
    return node.file() != null || node.overrides().containsKey("admin.listen");
  }

  private Map<String, String> overrides(@Nullable String data) {
    Map<String, String> overrides = node.overrides();
    overrides.compute("backup.to", (_, set) -> from == null ? set : from);
    overrides.compute("backup.key-file", (_, set) -> keyFile == null ? set : keyFile);
    overrides.compute("data", (_, set) -> data == null ? set : data);
    return overrides;
  }

  private static NodeConfig require(CommonOptions common, NodeConfig config) {
    if (config.backup() == null) {
      throw common.usage(
          "no backup specified: use --from, or --config with a file that sets backup.to");
    }
    return config;
  }

  BackupConfig backup(CommonOptions common) {
    return Objects.requireNonNull(read(common, null).backup());
  }

  /// Returns a callback that reports a count and stops the command when it is interrupted.
  static LongConsumer counting(CommonOptions common, Progress progress) {
    common.interruption().watch();
    return done -> {
      common.interruption().check();
      progress.at(done);
    };
  }

  /// Returns a restoration that reports progress and stops when the command is interrupted.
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
