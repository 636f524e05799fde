package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import picocli.CommandLine.Command;

/// `pinfold backup release-unpins`.
@Command(
    name = "release-unpins",
    description = "Resumes unpinning, which is paused after a restore.",
    footer = {
      "",
      "Example:",
      "  pinfold pin status --filter unpin_queued     list the pending unpins",
      "  pinfold backup release-unpins"
    })
final class ReleaseCommand extends ClientCommand {

  @Override
  protected ExitCode run() {
    JsonNode answer = server.admin().send("POST", "/v1/backup/release-unpins", null);
    String waiting = answer.path("unpins_waiting").asText();
    common
        .output()
        .thing(
            answer,
            waiting,
            answer.path("were_held").asBoolean()
                ? "unpinning resumed; " + waiting + " unpins were waiting"
                : "unpinning was not paused");
    return ExitCode.DONE;
  }
}
