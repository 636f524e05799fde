package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import picocli.CommandLine.Command;

/// `pinfold backup declare-replacement`.
@Command(
    name = "declare-replacement",
    description = "Resumes webhooks and feeds, which are paused on a restored copy.",
    footer = {
      "",
      "Example:",
      "  pinfold backup declare-replacement",
      "Stop the original server first."
    })
final class DeclareReplacementCommand extends ClientCommand {

  @Override
  protected ExitCode run() {
    JsonNode response = server.admin().send("POST", "/v1/backup/declare-replacement", null);
    boolean changed = response.path("was_copy").asBoolean();
    common
        .output()
        .thing(
            response,
            Boolean.toString(changed),
            changed
                ? "this server now replaces the original; webhooks and feeds resume"
                : "this server is not a restored copy; nothing was changed");
    return ExitCode.DONE;
  }
}
