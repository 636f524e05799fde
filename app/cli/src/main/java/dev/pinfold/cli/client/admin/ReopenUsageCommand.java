package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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
final class ReopenUsageCommand implements Callable<Integer> {
  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Override
  public Integer call() {
    JsonNode response =
        Objects.requireNonNull(server.admin().ask("POST", "/v1/usage/reopen", null));
    boolean changed = response.path("reopened").asBoolean();
    common
        .output()
        .thing(
            response,
            Boolean.toString(changed),
            changed ? "reopened today and all later days" : "today is open; nothing was changed");
    return ExitCode.DONE.number();
  }
}
