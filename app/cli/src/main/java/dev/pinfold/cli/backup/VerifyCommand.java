package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.LogicalVerification;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pinbackup.DocumentArchive;
import dev.pinfold.pinbackup.ExportTrial;
import dev.pinfold.pinbackup.KeyspacePoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `pinfold backup verify`.
@Command(
    name = "verify",
    description = "Verifies the backup with a test restore and compares it with the database.",
    footer = {
      "",
      "Examples:",
      "  pinfold backup verify",
      "  pinfold backup verify --from /mnt/backup/pins --to 3d",
      "By default the running server verifies. With --from, --config or --to, this command restores",
      "into backup.verify-in or a temporary directory, and skips the comparison."
    })
final class VerifyCommand extends ClientCommand {

  private static final Duration LOOK = Duration.ofMillis(200);

  @Mixin ArchiveOptions archive = new ArchiveOptions();
  @Mixin MomentOptions when = new MomentOptions();

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  protected ExitCode run() throws IOException, InterruptedException {
    if (archive.from != null
        || archive.keyFile != null
        || spec.commandLine().getParseResult().hasMatchedOption("--config")
        || when.isGiven()) {
      here();
    } else {
      byServer(server.admin());
    }
    return ExitCode.DONE;
  }

  /// The result for the pins or the documents.
  ///
  /// @param documents for a keyspace, the number of pins
  private record Checked(long commit, long documents) {
    static Checked of(Verification.Passed passed) {
      return new Checked(passed.commit(), passed.documents());
    }

    static Checked of(JsonNode status) {
      return new Checked(
          status.at("/verified/commit").asLong(), status.at("/verified/documents").asLong());
    }
  }

  private void here() throws IOException {
    NodeConfig node = archive.read(common, null);
    BackupConfig config = Objects.requireNonNull(node.backup());
    Moment moment = when.moment(common);
    Path scratch =
        Files.isWritable(config.verifyIn())
            ? Files.createTempDirectory(config.verifyIn(), "backup-trial-")
            : Files.createTempDirectory("backup-trial-");
    Path copy = scratch.resolve("copy");
    try (Archive opened = Archives.open(config)) {
      boolean isKeyspace = !Export.list(opened).isEmpty();
      Checked pins = isKeyspace ? keyspace(new ExportTrial(opened), copy) : database(opened, copy);
      DocumentArchive kind = DocumentArchive.at(opened, moment);
      tell(pins, kind == null ? null : documents(kind, opened, copy), false, isKeyspace);
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  private Checked database(Archive opened, Path scratch) throws IOException {
    try (Progress progress = common.output().progress("MiB", 0)) {
      return Checked.of(
          new Verification(ArchiveOptions.restoration(opened, common, progress), scratch)
              .run(when.moment(common)));
    }
  }

  private Checked documents(DocumentArchive kind, Archive pins, Path scratch) throws IOException {
    if (kind == DocumentArchive.LOCAL) {
      return database(kind.in(pins), scratch);
    }
    try (Progress progress = common.output().progress("MiB", 0)) {
      return Checked.of(
          new LogicalVerification(
                  ArchiveOptions.restoration(kind.in(pins), common, progress), scratch)
              .run(when.moment(common)));
    }
  }

  private Checked keyspace(ExportTrial trial, Path scratch) throws IOException {
    Archive opened = trial.archive();
    Moment moment = when.moment(common);
    Export export = Export.upTo(opened, moment).getFirst();
    // The changes after an older backup may have been pruned, which is no damage.
    KeyspacePoint point =
        export.equals(Export.list(opened).getLast())
            ? KeyspacePoint.toVerify(export, opened, moment)
            : KeyspacePoint.after(
                export, opened, moment, warning -> common.output().note("warning: " + warning));
    try (Progress progress = common.output().progress("lines", 0)) {
      return new Checked(
          point.change(),
          trial.run(point, scratch, null, ArchiveOptions.counting(common, progress)));
    }
  }

  private void byServer(ApiClient admin) throws InterruptedException {
    long number = admin.send("POST", "/v1/backup/verify", null).path("verification").asLong();
    JsonNode status;
    do {
      Thread.sleep(LOOK);
      status = StatusCommand.ask(admin);
    } while (status.at("/backup/verifications").asLong() < number);
    JsonNode failure = status.at("/backup/alerts/verification");
    if (!failure.isMissingNode()) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CORRUPT, ErrorCodes.VERIFICATION_FAILED, failure.asText()));
    }
    tell(
        Checked.of(status.path("backup")),
        status.has("documents") ? Checked.of(status.path("documents")) : null,
        true,
        ArchiveOwner.isKeyspace(ArchiveOwner.idOf(admin)));
  }

  private void tell(
      Checked pins, @Nullable Checked documents, boolean compared, boolean isKeyspace) {
    String comparison =
        isKeyspace
            ? "; every unchanged pin matches the keyspace"
            : "; every record matches the database";
    String text =
        String.format(
            "restored up to commit %d; %,d %s checked%s",
            pins.commit,
            pins.documents,
            isKeyspace ? "pins" : "documents",
            compared ? comparison : "");
    Map<String, Object> result =
        Json.object("commit", pins.commit, "documents", pins.documents, "compared", compared);
    if (documents != null) {
      result.put(
          "document_database",
          Json.object("commit", documents.commit, "documents", documents.documents));
    }
    common.output().thing(result, Long.toString(pins.commit), text);
    if (documents != null && common.output().isText()) {
      common
          .output()
          .line(
              String.format(
                  "document database: restored up to commit %d; %,d documents checked%s",
                  documents.commit, documents.documents, compared ? " and compared" : ""));
    }
  }
}
