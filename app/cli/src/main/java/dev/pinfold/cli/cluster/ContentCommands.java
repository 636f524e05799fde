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

/// The commands that take all documents out of shards, and put them in. They speak to the nodes as
/// a node does, by its configuration.
final class ContentCommands {
  private ContentCommands() {}

  /// What they share.
  abstract static class OnShards implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin NodeOptions node = new NodeOptions();

    /// Keys that its options set.
    Map<String, String> overrides() {
      return node.overrides();
    }

    /// Does the work.
    ///
    /// @return what is said of the result
    abstract String run(NodeConfig config, Database shards, DocumentBackup backup);

    @Override
    public Integer call() {
      NodeConfig config = NodeConfig.read(node.file(), overrides());
      ShardsConfig shards = config.shards();
      if (shards == null) {
        throw common.usage(
            "name the configuration of a node, which has shards.nodes, with --config");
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
        throw common.usage(
            "name the backup with " + option + ", or a configuration that has backup.to");
      }
      return Archives.open(config.backup());
    }
  }

  /// One that writes.
  abstract static class Filling extends OnShards {
    @Option(
        names = "--again",
        description =
            "Go on where such a command was broken off: documents that are there are replaced.")
    boolean again;

    void requireEmpty(Database shards) {
      for (String name : shards.collections()) {
        if (!again && shards.collection(name).count() > 0) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CONFLICT,
                  "shards_not_empty",
                  "the shards have documents, in " + name + ": take a new cluster, or --again"));
        }
      }
    }
  }

  @Command(
      name = "backup",
      description = "Saves the documents of all shards as they are at one moment.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster backup --config pinfold.yaml --to s3://backups/docs --keep 7",
        "It is encrypted with backup.key-file, if the configuration has one."
      })
  static final class Backup extends OnShards {
    @Option(
        names = "--to",
        paramLabel = "URL",
        description =
            "A directory, or s3://BUCKET/PREFIX (default: backup.to of the configuration).")
    @Nullable String to;

    @Option(
        names = "--keep",
        paramLabel = "N",
        description = "Then delete all but so many backups there (default: keep all).")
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
        throw common.usage("--keep is 1 or more");
      }
      try (Archive archive = archive(config, "--to")) {
        DocumentBackup.Done done = backup.save(shards, archive, Clock.systemUTC());
        if (keep != null) {
          DocumentBackup.prune(archive, keep);
        }
        return done.documents()
            + " documents of "
            + done.moment()
            + " are in "
            + archive.location();
      }
    }
  }

  @Command(
      name = "restore",
      description = "Puts a backup of documents into shards that have none.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster restore --config pinfold.yaml --from s3://backups/docs",
        "The cluster may have other nodes and shards than the one that was saved."
      })
  static final class Restore extends Filling {
    @Option(
        names = "--from",
        paramLabel = "URL",
        description =
            "A directory, or s3://BUCKET/PREFIX (default: backup.to of the configuration).")
    @Nullable String from;

    @Option(
        names = "--moment",
        paramLabel = "MOMENT",
        description = "As the backup has printed it (default: the newest).")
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
                          ? " has no backup of documents"
                          : " has these moments: " + String.join(", ", moments))));
        }
        DocumentBackup.Done done =
            backup.restore(
                archive, moment == null ? moments.getLast() : moment, shards, Catalog::idInCopy);
        return done.documents() + " documents of " + done.moment() + " are restored";
      }
    }
  }

  @Command(
      name = "load",
      description =
          "Copies a database of documents, with its indexes and users, into shards that have none.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster load --config pinfold.yaml ./documents",
        "Nobody else may have the database open. It stays as it is."
      })
  static final class Load extends Filling {
    @Parameters(paramLabel = "DIR", description = "The database directory.")
    Path directory = Path.of("");

    @Override
    String run(NodeConfig config, Database shards, DocumentBackup backup) {
      requireEmpty(shards);
      try (Database from = Database.open(directory, DatabaseOptions.DEFAULT.existingOnly())) {
        return backup.copy(from, shards, Catalog::idInCopy) + " documents are loaded";
      }
    }
  }
}
