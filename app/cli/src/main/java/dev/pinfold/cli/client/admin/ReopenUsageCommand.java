package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import picocli.CommandLine.Command;

/// `pinfold owner reopen-usage`.
@Command(
    name = "reopen-usage",
    description = "Reopens the days of the usage ledger that a wrong clock has closed.",
    footer = {
      "",
      "Example:",
      "  pinfold owner reopen-usage",
      "Check the server's clock first: the amounts of today and all later days are discarded."
    })
final class ReopenUsageCommand extends ClientCommand {

  @Override
  protected ExitCode run() {
    JsonNode response = server.admin().send("POST", "/v1/usage/reopen", null);
    boolean changed = response.path("reopened").asBoolean();
    common
        .output()
        .thing(
            response,
            Boolean.toString(changed),
            changed ? "reopened today and all later days" : "today is open; nothing was changed");
    return ExitCode.DONE;
  }
}
