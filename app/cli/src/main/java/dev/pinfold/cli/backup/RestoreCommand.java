package dev.pinfold.cli.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.server.ShareOption;
import dev.pinfold.documents.Database;
import dev.pinfold.node.Restore;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.backup.BackupRestore;
import dev.pinfold.node.backup.DocumentRestore;
import dev.pinfold.node.backup.ExportRestore;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.PrivateFiles;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.pinbackup.ExportTrial;
import dev.pinfold.pinbackup.KeyspacePoint;
import dev.pinfold.pinbackup.PastRequests;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.state.StateImport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold restore`.
@Command(
    name = "restore",
    description =
        "Restores pins and documents to a point in time, or a file from \"pinfold export --all\".",
    footer = {
      "",
      "Examples:",
      "  pinfold restore --config /etc/pinfold/pinfold.yaml",
      "  pinfold restore --from /mnt/backup/pins --to 2026-12-18T10:15:00Z DIR",
      "  pinfold restore --config /etc/pinfold/pinfold.yaml --at 2h --only documents",
      "  pinfold restore --from /mnt/backup/pins --to 2h --pins alice,CID",
      "  pinfold restore --from /mnt/backup/pins --test-copy DIR",
      "  pinfold restore --config pinfold.yaml --at 2026-12-18T10:15:00Z --share 2/8",
      "  pinfold restore state.json.gz --data /var/lib/pinfold",
      "  pinfold restore state.json.gz --store cql --cql-hosts db1,db2",
      "Without --pins, the store must be empty; start its server after the restore.",
      "For a cluster, run it on one member, and then start all members.",
      "If a restore fails or is interrupted, the server does not start; run the command again."
    })
public final class RestoreCommand extends ClientCommand {

  @Mixin ArchiveOptions archive = new ArchiveOptions();
  @Mixin MomentOptions when = new MomentOptions();
  @Mixin RoleOptions copy = new RoleOptions();
  @Mixin ShareOption shares = new ShareOption();

  @Parameters(
      paramLabel = "DIR|FILE",
      arity = "0..1",
      description =
          "With --from, --to or --pins: the data directory to create or work in. Otherwise an exported"
              + " state file, optionally compressed, or - for standard input.")
  @Nullable String place;

  @Option(
      names = "--check",
      description = "Also check every document against its indexes (much slower).")
  boolean check;

  @Option(
      names = "--only",
      paramLabel = "pins|documents",
      description = "Restore only the pins or only the documents (default: both).")
  @Nullable String only;

  @Option(
      names = "--pins",
      paramLabel = "OWNER|CID",
      split = ",",
      description = "Only list the backed-up pin requests of these owners and CIDs.")
  List<String> pins = List.of();

  @Option(
      names = "--yes",
      description = "With --pins: recreate the missing requests on the running server.")
  boolean yes;

  @Option(
      names = "--other-database",
      description = "With --yes: allow a server whose database is not the one in the backup.")
  boolean otherDatabase;

  @Override
  protected ExitCode run() throws IOException {
    if (copy.testCopy && (!pins.isEmpty() || "documents".equals(only))) {
      throw common.usage(
          "--test-copy marks the pin store, and cannot be combined with --pins or --only documents");
    }
    if (yes && pins.isEmpty()) {
      throw common.usage("--yes requires --pins");
    }
    if (only != null && (!Set.of("pins", "documents").contains(only) || !pins.isEmpty())) {
      throw common.usage("--only must be pins or documents, and cannot be combined with --pins");
    }
    if (place != null
        && only == null
        && archive.from == null
        && archive.keyFile == null
        && !when.isGiven()
        && pins.isEmpty()
        && !check) {
      Share _ = shares.share(false);
      restoreState(place);
      return ExitCode.DONE;
    }
    if (place != null && Files.isRegularFile(Path.of(place))) {
      throw common.usage(
          place
              + " is a file: backup options do not apply to an exported state, which is always restored completely");
    }
    Moment moment = when.moment(common);
    NodeConfig config = archive.read(common, place);
    if (place == null && pins.isEmpty()) {
      requireDataOwner(config);
    }
    Share share =
        shares.share(
            config.store() == StoreKind.CQL && pins.isEmpty() && !"documents".equals(only));
    if ("documents".equals(only)) {
      Restoration.Restored restored = restoreDocuments(config, moment);
      if (common.output().isJson()) {
        common.output().json(with(restored, "data", config.data().toString()));
      }
      tellDocuments(config, restored);
      return ExitCode.DONE;
    }
    if (pins.isEmpty()) {
      return ExportRestore.applies(config)
          ? restoreKeyspace(config, moment, share)
          : restoreAll(config, moment);
    }
    try (Archive opened = Archives.open(Objects.requireNonNull(config.backup()))) {
      return restorePins(config, opened, moment);
    }
  }

  /// The restored files go to the owner of the data directory, which may have been lost with them.
  private void requireDataOwner(NodeConfig config) throws IOException {
    if (!archive.node.overrides().containsKey("data")
        && PrivateFiles.isDataLeftToRoot(archive.node.file(), config.data())) {
      throw common.usage(
          "root would own the restored store; first run \"install -d -m 700 -o USER "
              + config.data()
              + "\" for the server's user, or name the directory with --data if the server runs as root");
    }
  }

  private ExitCode restoreAll(NodeConfig config, Moment moment) throws IOException {
    Output output = common.output();
    BackupRestore.Restored restored;
    try (Progress progress = output.progress("MiB", 0)) {
      restored =
          Restore.run(
              config,
              opened -> ArchiveOptions.restoration(opened, common, progress),
              moment,
              when.text(),
              copy.role(),
              withDocuments(),
              this::check,
              this::warn);
    }
    Restoration.Restored database = restored.database();
    if (output.isJson()) {
      output.json(
          with(
              restored.documents(),
              "pins",
              restored.pins(),
              "moment",
              database.time().toString(),
              "commit",
              database.commit(),
              "base",
              database.base().toString(),
              "entries",
              database.entries(),
              "before_gap",
              database.beforeGap(),
              "data",
              config.data().toString()));
    }
    output.note(
        String.format(
            "%,d pins restored to %s, with their owners", restored.pins(), config.data()));
    tell(database);
    tellDocuments(config, restored.documents());
    if (restored.pending() != null && config.member() != null) {
      output.note(
          "Start all members, the others with empty data directories. They then restore the documents as of "
              + restored.pending()
              + ".");
      if (archive.from != null) {
        output.note(
            "If their backup.to is not this backup, run \"pinfold cluster restore\" with the same options.");
      }
    }
    copy.printNextSteps(output);
    return ExitCode.DONE;
  }

  /// Returns whether the documents are restored with the pins. A timeline is that of one database.
  private boolean withDocuments() {
    if (only == null && when.branch != null) {
      warn("--branch restores only the pins; restore any documents with --only documents");
    }
    return only == null && when.branch == null;
  }

  private Restoration.@Nullable Restored restoreDocuments(NodeConfig config, Moment moment)
      throws IOException {
    try (Archive opened = Archives.open(Objects.requireNonNull(config.backup()));
        Progress progress = common.output().progress("MiB", 0)) {
      Restoration from = ArchiveOptions.restoration(opened, common, progress);
      return Restore.documents(
          new DocumentRestore(config, from, this::check, this::warn), moment, only != null);
    }
  }

  /// Returns a JSON result, with the field `documents` if any were restored.
  private static Map<String, Object> with(
      Restoration.@Nullable Restored documents, Object... namesAndValues) {
    Map<String, Object> result = Json.object(namesAndValues);
    if (documents != null) {
      result.put(
          "documents",
          Json.object(
              "moment", documents.time().toString(),
              "commit", documents.commit(),
              "before_gap", documents.beforeGap()));
    }
    return result;
  }

  private void tellDocuments(NodeConfig config, Restoration.@Nullable Restored documents) {
    if (documents != null) {
      common.output().note("documents restored to " + DocumentStore.localDirectory(config));
      tell(documents);
      if (config.shards() != null) {
        common
            .output()
            .note("Shards do not serve this directory; copy it with: pinfold cluster load");
      }
    }
  }

  private ExitCode restoreKeyspace(NodeConfig config, Moment moment, Share share)
      throws IOException {
    Output output = common.output();
    boolean withDocuments = share.index() == 0 && withDocuments();
    ExportRestore.Restored restored;
    try (Progress progress = output.progress("records", 0)) {
      restored =
          Restore.run(
              new ExportRestore(
                  config,
                  share,
                  copy.role(),
                  check,
                  ArchiveOptions.counting(common, progress),
                  this::warn),
              moment,
              withDocuments);
    }
    KeyspacePoint point = restored.point();
    Restoration.Restored documents = withDocuments ? restoreDocuments(config, moment) : null;
    if (output.isJson()) {
      output.json(
          with(
              documents,
              "pins",
              restored.pins(),
              "moment",
              point.time().toString(),
              "commit",
              ChangeArchive.numberOf(point.time())));
    }
    output.note(String.format("%,d pins restored, with their owners", restored.pins()));
    tell(point);
    tellDocuments(config, documents);
    output.note("Set backup.to to a new location: this one stays with the original keyspace.");
    copy.printNextSteps(output);
    return ExitCode.DONE;
  }

  private void tell(KeyspacePoint point) {
    Export export = point.export();
    Output output = common.output();
    output.note("  as of    " + point.time());
    output.note("  from     the backup taken between " + export.began() + " and " + export.ended());
    output.note("  checked  all checksums" + (check ? ", every pin and index" : ""));
  }

  private void warn(String message) {
    common.output().note(Json.object("warning", message), "warning: " + message);
  }

  private void check(Database database) {
    if (check) {
      Verification.check(database, _ -> common.interruption().check());
    }
  }

  private void tell(Restoration.Restored restored) {
    Output output = common.output();
    output.note("  as of    " + restored.time() + ", commit " + restored.commit());
    output.note(
        String.format(
            "  from     the base backup of %s and %,d journal entries",
            restored.base(), restored.entries()));
    output.note(
        "  checked  all checksums, the order of entries"
            + (check ? ", every document and index" : ""));
    if (restored.beforeGap()) {
      output.note(
          "The backup has a gap after this point; \"pinfold backup ls\" shows where it resumes.");
    }
  }

  private ExitCode restorePins(NodeConfig config, Archive opened, Moment moment)
      throws IOException {
    Output output = common.output();
    ApiClient admin = yes ? destination(config, opened) : null;
    // Prefer the data directory, because the system's temporary directory may be too small.
    Path aside =
        place != null || Files.isWritable(config.data())
            ? Files.createTempDirectory(Disk.makeDirectories(config.data()), "past-pins-")
            : Files.createTempDirectory("past-pins-");
    try {
      if (!Export.list(opened).isEmpty()) {
        KeyspacePoint point = ExportRestore.choose(opened, moment, this::warn);
        try (Database database = restoreAside(new ExportTrial(opened), point, aside)) {
          check(database);
          ExitCode code = new PinRestorer(common, admin).run(new PastRequests(database), pins);
          tell(point);
          return code;
        }
      }
      Restoration.Restored restored;
      try (Progress progress = output.progress("MiB", 0)) {
        restored =
            ArchiveOptions.restoration(opened, common, progress)
                .run(moment, aside, (database, _) -> check(database), this::warn);
      }
      try (Database database = Database.open(aside)) {
        ExitCode code = new PinRestorer(common, admin).run(new PastRequests(database), pins);
        tell(restored);
        return code;
      }
    } finally {
      Disk.deleteTree(aside);
    }
  }

  private Database restoreAside(ExportTrial trial, KeyspacePoint point, Path aside)
      throws IOException {
    try (Progress progress = common.output().progress("records", 0)) {
      return trial.restore(point, aside, ArchiveOptions.counting(common, progress));
    }
  }

  /// Selects the server that receives the pins, and checks that the backup is of its database.
  private ApiClient destination(NodeConfig config, Archive opened) {
    ApiClient admin = archive.namesServer() ? server.admin(config.admin()) : server.admin();
    if (!otherDatabase) {
      ArchiveOwner.require(
          opened,
          ArchiveOwner.idOf(admin),
          "select the backup's server with --config or --admin, or add --other-database");
    }
    return admin;
  }

  private void restoreState(String file) throws IOException {
    Path path = Path.of(file);
    if (!file.equals(Input.STANDARD) && (Files.isDirectory(path) || Files.notExists(path))) {
      throw new ProblemException(
          Problem.of(Problem.Kind.NOT_FOUND, ErrorCodes.FILE_NOT_FOUND, "file not found: " + file)
              .with(
                  NextStep.DETAIL,
                  "use --from for a backup location and --data for a new data directory"));
    }
    NodeConfig config = archive.node.read();
    requireDataOwner(config);
    common.interruption().watch();
    Output output = common.output();
    try (Input in = common.open(file);
        Progress progress = output.progress("lines", in.size())) {
      StateImport.Restored restored =
          Restore.run(
              config,
              in,
              copy.role(),
              lines -> {
                common.interruption().check();
                progress.at(lines, in.consumed(), in.size());
              });
      if (output.isJson()) {
        output.json(Json.object("pins", restored.pins(), "exported", restored.at().toString()));
      }
      output.note(
          String.format(
              "%,d pins restored, with their owners, as they were at %s",
              restored.pins(), restored.at()));
      copy.printNextSteps(output);
    }
  }
}
