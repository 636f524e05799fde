package dev.pinfold.cli.cluster;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.backup.ClusterRestore;
import dev.pinfold.cli.backup.MomentOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.command.ServiceFiles;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ShardsConfig;
import dev.pinfold.shards.Cluster;
import dev.pinfold.volumes.offline.OfflineDatabase;
import java.nio.file.Path;
import java.time.Clock;
import java.util.LinkedHashMap;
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
    abstract String run(NodeConfig config, Cluster cluster, DocumentBackup backup);

    @Override
    public Integer call() {
      NodeConfig config = NodeOptions.read(node.file(), overrides());
      config.backupDirectories().forEach(ServiceFiles::in);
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
                cluster,
                new DocumentBackup(done -> {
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
        description =
            "Merge into a cluster that has documents, and overwrite those with the same ids. An"
                + " interrupted run on an empty cluster starts over without this option.")
    boolean again;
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
        description =
            "Afterwards, keep only the newest N backups of this cluster (default: keep all).")
    @Nullable Integer keep;

    @Option(
        names = "--take-over",
        description =
            "Write to a location that has the backups of another cluster, such as the one that"
                + " this cluster was restored from. Those backups are kept.")
    boolean takeOver;

    @Override
    Map<String, String> overrides() {
      Map<String, String> all = super.overrides();
      all.compute("backup.to", (_, set) -> to == null ? set : to);
      return all;
    }

    @Override
    String run(NodeConfig config, Cluster cluster, DocumentBackup backup) {
      if (keep != null && keep < 1) {
        throw common.usage("--keep must be at least 1");
      }
      Database shards = cluster.database();
      try (Archive archive = archive(config, "--to")) {
        DocumentBackup.Done done = save(shards, archive, backup);
        boolean held = keep != null && !DocumentBackup.prune(archive, shards.identity(), keep);
        return done.documents()
            + " documents saved as backup "
            + done.moment()
            + " in "
            + archive.location()
            + (held ? "; no backup was deleted, because another backup or restore is running" : "");
      }
    }

    private DocumentBackup.Done save(Database shards, Archive archive, DocumentBackup backup) {
      try {
        return takeOver
            ? backup.takeOver(shards, archive, Clock.systemUTC())
            : backup.save(shards, archive, Clock.systemUTC());
      } catch (ProblemException e) {
        throw advising(
            e,
            ErrorCodes.BACKUP_OF_ANOTHER_DATABASE,
            "if this cluster has lost its data, run pinfold cluster restore first; once it replaces"
                + " the other cluster, add --take-over once; otherwise choose another location");
      }
    }
  }

  /// Adds a hint to an error if it has the given code.
  private static ProblemException advising(ProblemException e, String code, String next) {
    return e.problem().code().equals(code)
        ? new ProblemException(e.problem().with(NextStep.DETAIL, next), e)
        : e;
  }

  @Command(
      name = "restore",
      description =
          "Restores documents into an empty cluster, to a point in time or from a full backup.",
      footer = {
        "",
        "Examples:",
        "  pinfold cluster restore --config pinfold.yaml --at 2026-12-18T10:15:00Z",
        "  pinfold cluster restore --config pinfold.yaml --from s3://backups/docs",
        "By default it restores the end of the continuous backup, or else the latest full backup.",
        "The cluster's nodes and shards may differ from those of the original.",
        "Until a restore has succeeded, the cluster serves no documents; run it again to start over."
      })
  static final class Restore extends Filling {
    @Option(
        names = "--from",
        paramLabel = "URL",
        description = "Backup location: a directory or s3://BUCKET/PREFIX (default: backup.to).")
    @Nullable String from;

    @Mixin MomentOptions when = new MomentOptions();

    @Option(
        names = "--moment",
        paramLabel = "MOMENT",
        description = "Name of a full backup, as listed by \"pinfold backup ls\".")
    @Nullable String moment;

    @Option(
        names = "--home",
        paramLabel = "NAME=REGION",
        description = "Restore a home into another region than the one in the backup.")
    Map<String, String> regions = new LinkedHashMap<>();

    @Option(
        names = "--accept-partial",
        description = "Give up an unfinished restore, and serve the documents that it has written.")
    boolean acceptPartial;

    @Override
    Map<String, String> overrides() {
      Map<String, String> all = super.overrides();
      all.compute("backup.to", (_, set) -> from == null ? set : from);
      return all;
    }

    @Override
    String run(NodeConfig config, Cluster cluster, DocumentBackup backup) {
      if (acceptPartial) {
        return cluster.acceptPartial()
            ? "the cluster now serves the partly restored documents; indexes may be missing"
            : "no restore or load is unfinished";
      }
      if (moment != null && when.isGiven()) {
        throw common.usage(
            "--moment names a full backup, and cannot be combined with --at or --branch");
      }
      try (Archive archive = archive(config, "--from")) {
        ClusterRestore continuous = new ClusterRestore(common, archive, cluster, regions);
        String earlier = moment == null && !again ? continuous.alreadyRestored(when) : null;
        if (earlier != null) {
          return earlier;
        }
        if (moment == null && (when.isGiven() || continuous.hasOtherCluster())) {
          return continuous.run(when.moment(common), again);
        }
        // Reading the backups' metadata rejects a wrong key before the cluster stops serving.
        List<String> moments =
            DocumentBackup.list(archive).stream().map(DocumentBackup.Saved::name).toList();
        if (moments.isEmpty() || (moment != null && !moments.contains(moment))) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.MOMENT_NOT_FOUND,
                  archive.location()
                      + (moments.isEmpty()
                          ? " has no document backup"
                          : " has no such backup; available: " + String.join(", ", moments))));
        }
        String chosen = moment == null ? moments.getLast() : moment;
        continuous.adoptHomes(DocumentBackup.homes(archive, chosen));
        try {
          DocumentBackup.Done done =
              cluster.fill(
                  again, shards -> backup.restore(archive, chosen, shards, Catalog::idInCopy));
          return done.documents() + " documents restored from backup " + done.moment();
        } catch (ProblemException e) {
          int before = moments.indexOf(chosen) - 1;
          throw advising(
              e,
              ErrorCodes.BACKUP_DAMAGED,
              "replace the object from a copy of the backup and run the command again; otherwise "
                  + (before < 0
                      ? ""
                      : "restore the previous backup with --moment "
                          + moments.get(before)
                          + ", or ")
                  + "serve what was restored with --accept-partial");
        }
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
    String run(NodeConfig config, Cluster cluster, DocumentBackup backup) {
      try (Database from =
          OfflineDatabase.open(directory, DatabaseOptions.DEFAULT.existingOnly())) {
        return cluster.fill(again, shards -> backup.copy(from, shards, Catalog::idInCopy))
            + " documents loaded";
      }
    }
  }
}
