package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold confirm-clock`.
@Command(
    name = "confirm-clock",
    description = "Confirms the server's clock after a jump, so that expiry resumes.",
    footer = {
      "",
      "Examples:",
      "  pinfold confirm-clock",
      "  pinfold confirm-clock --yes",
      "Without --yes, it shows the server's time, and exits with 1 if that time is unconfirmed."
    })
public final class ConfirmClockCommand extends ClientCommand {
  private static final String PATH = "/v1/clock";

  @Option(names = "--yes", description = "Confirm that everything due by that time may be deleted.")
  boolean yes;

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    JsonNode clock = admin.get(PATH);
    String time = clock.path("time").asText();
    if (yes) {
      clock = admin.send("PUT", PATH, Json.object("time", time));
    }
    boolean confirmed = clock.path("confirmed").asBoolean();
    common
        .output()
        .thing(
            clock,
            time,
            confirmed
                ? "the server's time " + time + " is confirmed"
                : "the server's clock shows %s, but %s was expected; if it is correct, add --yes"
                    .formatted(time, clock.path("expected").asText()));
    return confirmed ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }
}
