package dev.pinfold.cli.cluster;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ShardsConfig;
import dev.pinfold.shards.Cluster;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that back up, restore and load the documents of a sharded cluster. They connect
/// directly to the nodes, using a node's configuration.
final class ContentCommands {
  private ContentCommands() {}

  /// The base class of commands that connect to the shard nodes.
  abstract static class OnShards implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin NodeOptions node = new NodeOptions();

    /// Returns the configuration keys that the command's options override.
    Map<String, String> overrides() {
      return node.overrides();
    }

    /// Runs the command.
    ///
    /// @return the result message
    abstract String run(NodeConfig config, Database shards, DocumentBackup backup);

    @Override
    public Integer call() {
      NodeConfig config = NodeConfig.read(node.file(), overrides());
      ShardsConfig shards = config.shards();
      if (shards == null) {
        throw common.usage(
            "no shard nodes are configured: use --config with a node's file that sets shards.nodes");
      }
      common.interruption().watch();
      String result;
      try (Cluster cluster = Cluster.connect(shards.steering().founders(), shards.tls());
          Progress progress = common.output().progress("documents", 0)) {
        result =
            run(
                config,
                cluster.database(),
                new DocumentBackup(
                    done -> {
                      common.interruption().check();
                      progress.at(done, 0, 0);
                    }));
      }
      common.output().thing(Json.object("done", result), result, result);
      return ExitCode.DONE.number();
    }

    Archive archive(NodeConfig config, String option) {
      if (config.backup() == null) {
        throw common.usage("no backup specified: use " + option + ", or set backup.to");
      }
      return Archives.open(config.backup());
    }
  }

  /// The base class of commands that write documents.
  abstract static class Filling extends OnShards {
    @Option(
        names = "--again",
        description = "Repeat an interrupted run; existing documents are overwritten.")
    boolean again;

    void requireEmpty(Database shards) {
      for (String name : shards.collections()) {
        if (!again && shards.collection(name).count() > 0) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CONFLICT,
                  "shards_not_empty",
                  "the cluster already has documents in collection "
                      + name
                      + ": use an empty cluster, or add --again"));
        }
      }
    }
  }

  @Command(
      name = "backup",
      description = "Backs up a consistent snapshot of the documents in all shards.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster backup --config pinfold.yaml --to s3://backups/docs --keep 7",
        "The backup is encrypted if the configuration sets backup.key-file."
      })
  static final class Backup extends OnShards {
    @Option(
        names = "--to",
        paramLabel = "URL",
        description = "Backup location: a directory or s3://BUCKET/PREFIX (default: backup.to).")
    @Nullable String to;

    @Option(
        names = "--keep",
        paramLabel = "N",
        description = "Afterwards, keep only the newest N backups (default: keep all).")
    @Nullable Integer keep;

    @Override
    Map<String, String> overrides() {
      Map<String, String> all = super.overrides();
      all.compute("backup.to", (_, set) -> to == null ? set : to);
      return all;
    }

    @Override
    String run(NodeConfig config, Database shards, DocumentBackup backup) {
      if (keep != null && keep < 1) {
        throw common.usage("--keep must be at least 1");
      }
      try (Archive archive = archive(config, "--to")) {
        DocumentBackup.Done done = backup.save(shards, archive, Clock.systemUTC());
        if (keep != null) {
          DocumentBackup.prune(archive, keep);
        }
        return done.documents()
            + " documents saved as backup "
            + done.moment()
            + " in "
            + archive.location();
      }
    }
  }

  @Command(
      name = "restore",
      description = "Restores a document backup into an empty sharded cluster.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster restore --config pinfold.yaml --from s3://backups/docs",
        "The cluster's nodes and shards may differ from those of the original."
      })
  static final class Restore extends Filling {
    @Option(
        names = "--from",
        paramLabel = "URL",
        description = "Backup location: a directory or s3://BUCKET/PREFIX (default: backup.to).")
    @Nullable String from;

    @Option(
        names = "--moment",
        paramLabel = "MOMENT",
        description =
            "Backup name, as printed by \"pinfold cluster backup\" (default: the latest).")
    @Nullable String moment;

    @Override
    Map<String, String> overrides() {
      Map<String, String> all = super.overrides();
      all.compute("backup.to", (_, set) -> from == null ? set : from);
      return all;
    }

    @Override
    String run(NodeConfig config, Database shards, DocumentBackup backup) {
      requireEmpty(shards);
      try (Archive archive = archive(config, "--from")) {
        List<String> moments = DocumentBackup.moments(archive);
        if (moments.isEmpty() || (moment != null && !moments.contains(moment))) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.NOT_FOUND,
                  "moment_not_found",
                  archive.location()
                      + (moments.isEmpty()
                          ? " has no document backup"
                          : " has no such backup; available: " + String.join(", ", moments))));
        }
        DocumentBackup.Done done =
            backup.restore(
                archive, moment == null ? moments.getLast() : moment, shards, Catalog::idInCopy);
        return done.documents() + " documents restored from backup " + done.moment();
      }
    }
  }

  @Command(
      name = "load",
      description =
          "Copies a document database, with indexes and users, into an empty sharded cluster.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster load --config pinfold.yaml ./documents",
        "No other process may have the database open. It is not modified."
      })
  static final class Load extends Filling {
    @Parameters(paramLabel = "DIR", description = "The database directory.")
    Path directory = Path.of("");

    @Override
    String run(NodeConfig config, Database shards, DocumentBackup backup) {
      requireEmpty(shards);
      try (Database from = Database.open(directory, DatabaseOptions.DEFAULT.existingOnly())) {
        return backup.copy(from, shards, Catalog::idInCopy) + " documents loaded";
      }
    }
  }
}
