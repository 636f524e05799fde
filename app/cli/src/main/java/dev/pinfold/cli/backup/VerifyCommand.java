package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.backup.Archive;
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
import dev.pinfold.node.config.BackupConfig;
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
    BackupConfig config = archive.backup(common);
    Path scratch =
        Files.isWritable(config.verifyIn())
            ? Files.createTempDirectory(config.verifyIn(), "backup-trial-")
            : Files.createTempDirectory("backup-trial-");
    Verification.Passed passed;
    try (Archive opened = Archives.open(config);
        Progress progress = common.output().progress("MiB", 0)) {
      passed =
          new Verification(
                  ArchiveOptions.restoration(opened, common, progress), scratch.resolve("copy"))
              .run(when.moment(common));
    } finally {
      Disk.deleteTree(scratch);
    }
    tell(passed.commit(), passed.documents(), false);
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
    tell(backup.at("/verified/commit").asLong(), backup.at("/verified/documents").asLong(), true);
  }

  private void tell(long commit, long documents, boolean compared) {
    common
        .output()
        .thing(
            Json.object("commit", commit, "documents", documents, "compared", compared),
            Long.toString(commit),
            String.format(
                "restored up to commit %d; %,d documents checked%s",
                commit, documents, compared ? "; every record matches the database" : ""));
  }
}
