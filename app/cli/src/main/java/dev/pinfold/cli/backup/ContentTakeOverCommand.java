package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold backup content take-over`.
@Command(
    name = "take-over",
    description = "Transfers the content backup of a lost pin store to this server.",
    footer = {
      "",
      "Example:",
      "  pinfold backup content take-over --yes",
      "It waits up to a minute for the former owner's lease, and fails if that server is still running.",
      "Import the pins first: content that this server does not pin is deleted after backup.content.keep."
    })
final class ContentTakeOverCommand extends ClientCommand {

  private static final Duration RETRY = Duration.ofSeconds(5);

  /// The attempts outlast the lease of a server that has just stopped.
  private static final int ATTEMPTS_MAX = 14;

  @Option(
      names = "--yes",
      description = "Confirm that content without a pin on this server may expire.")
  boolean yes;

  @Override
  protected ExitCode run() throws InterruptedException {
    if (!yes) {
      throw common.usage(
          "content that this server does not pin will be deleted after backup.content.keep;"
              + " add --yes to confirm");
    }
    JsonNode status = takeOver(server.admin());
    String to = status.path("to").asText();
    common.output().thing(status, to, "this server now owns the content backup in " + to);
    return ExitCode.DONE;
  }

  private static JsonNode takeOver(ApiClient admin) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return admin.send("POST", ContentStatusCommand.PATH + "/take-over", null);
      } catch (ProblemException e) {
        if (!e.problem().code().equals(ErrorCodes.BACKUP_IN_USE) || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
      Thread.sleep(RETRY);
    }
  }
}
