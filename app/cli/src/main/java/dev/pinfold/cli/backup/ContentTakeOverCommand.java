package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold backup content take-over`.
@Command(
    name = "take-over",
    description = "Transfers the content backup of a lost pin store to this server.",
    footer = {
      "",
      "Example:",
      "  pinfold backup content take-over --yes",
      "Import the pins first: content that this server does not pin is deleted after backup.content.keep."
    })
final class ContentTakeOverCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Option(
      names = "--yes",
      description = "Confirm that content without a pin on this server may expire.")
  boolean yes;

  @Override
  public Integer call() {
    if (!yes) {
      throw common.usage(
          "content that this server does not pin will be deleted after backup.content.keep;"
              + " add --yes to confirm");
    }
    JsonNode status =
        Objects.requireNonNull(
            server.admin().ask("POST", ContentStatusCommand.PATH + "/take-over", null));
    String to = status.path("to").asText();
    common.output().thing(status, to, "this server now owns the content backup in " + to);
    return ExitCode.DONE.number();
  }
}
