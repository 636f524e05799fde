package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.backup.ExportTrial;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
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
final class VerifyCommand implements Callable<Integer> {

  private static final Duration LOOK = Duration.ofMillis(200);

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ArchiveOptions archive = new ArchiveOptions();
  @Mixin MomentOptions when = new MomentOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (archive.from != null
        || archive.keyFile != null
        || spec.commandLine().getParseResult().hasMatchedOption("--config")
        || when.isGiven()) {
      here();
    } else {
      byServer(server.admin());
    }
    return ExitCode.DONE.number();
  }

  private void here() throws IOException {
    NodeConfig node = archive.read(common, null);
    BackupConfig config = Objects.requireNonNull(node.backup());
    Path scratch =
        Files.isWritable(config.verifyIn())
            ? Files.createTempDirectory(config.verifyIn(), "backup-trial-")
            : Files.createTempDirectory("backup-trial-");
    try (Archive opened = Archives.open(config)) {
      if (Export.list(opened).isEmpty()) {
        database(opened, scratch.resolve("copy"));
      } else {
        keyspace(new ExportTrial(node, opened), scratch.resolve("copy"));
      }
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  private void database(Archive opened, Path scratch) throws IOException {
    Verification.Passed passed;
    try (Progress progress = common.output().progress("MiB", 0)) {
      passed =
          new Verification(ArchiveOptions.restoration(opened, common, progress), scratch)
              .run(when.moment(common));
    }
    tell(passed.commit(), passed.documents(), false, false);
  }

  private void keyspace(ExportTrial trial, Path scratch) throws IOException {
    Export export = Export.upTo(trial.archive(), when.moment(common)).getFirst();
    long pins;
    try (Progress progress = common.output().progress("lines", 0)) {
      pins = trial.run(export, scratch, null, ArchiveOptions.counting(common, progress));
    }
    tell(export.change(), pins, false, true);
  }

  private void byServer(ApiClient admin) throws InterruptedException {
    long number =
        Objects.requireNonNull(admin.ask("POST", "/v1/backup/verify", null))
            .path("verification")
            .asLong();
    JsonNode backup;
    do {
      Thread.sleep(LOOK);
      backup = StatusCommand.ask(admin).path("backup");
    } while (backup.path("verifications").asLong() < number);
    JsonNode failure = backup.at("/alerts/verification");
    if (!failure.isMissingNode()) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CORRUPT, "verification_failed", failure.asText()));
    }
    tell(
        backup.at("/verified/commit").asLong(),
        backup.at("/verified/documents").asLong(),
        true,
        ArchiveOwner.isKeyspace(ArchiveOwner.idOf(admin)));
  }

  /// @param documents for a keyspace, the number of pins
  private void tell(long commit, long documents, boolean compared, boolean isKeyspace) {
    String comparison =
        isKeyspace
            ? "; every unchanged pin matches the keyspace"
            : "; every record matches the database";
    common
        .output()
        .thing(
            Json.object("commit", commit, "documents", documents, "compared", compared),
            Long.toString(commit),
            String.format(
                "restored up to commit %d; %,d %s checked%s",
                commit, documents, isKeyspace ? "pins" : "documents", compared ? comparison : ""));
  }
}
