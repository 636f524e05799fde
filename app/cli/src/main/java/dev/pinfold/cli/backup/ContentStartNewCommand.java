package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold backup content start-new`.
@Command(
    name = "start-new",
    description = "Starts a new content backup in an empty destination.",
    footer = {
      "",
      "Example:",
      "  pinfold backup content start-new --yes",
      "Use it after the loss or a change of the destination. If a share is not mounted, mount it instead."
    })
final class ContentStartNewCommand extends ClientCommand {

  @Option(names = "--yes", description = "Confirm that the server stops using the previous backup.")
  boolean yes;

  @Override
  protected ExitCode run() {
    if (!yes) {
      throw common.usage(
          "the server will stop using the previous backup, and export all pins again; add --yes to"
              + " confirm");
    }
    JsonNode status = server.admin().send("POST", ContentStatusCommand.PATH + "/start-new", null);
    String to = status.path("to").asText();
    common.output().thing(status, to, "started a new content backup in " + to);
    return ExitCode.DONE;
  }
}
