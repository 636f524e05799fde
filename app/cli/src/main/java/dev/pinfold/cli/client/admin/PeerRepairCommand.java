package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold peer repair`.
@Command(
    name = "repair",
    description = "Shows the state of repairs, or overrides their suspension.",
    footer = {"", "Examples:", "  pinfold peer repair", "  pinfold peer repair --resume"})
final class PeerRepairCommand extends ClientCommand {

  @Option(
      names = "--resume",
      description = "Reallocate the pins of the peers that are down now, however many they are.")
  boolean resume;

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    JsonNode status =
        resume ? admin.send("POST", "/v1/repair/resume", null) : admin.get("/v1/repair");
    Output output = common.output();
    boolean suspended = status.path("suspended").asBoolean();
    if (!output.isText()) {
      String state = suspended ? "suspended" : "not suspended";
      output.thing(status, state, state);
      return ExitCode.DONE;
    }
    output.line("suspended:  " + (suspended ? "yes; override it with --resume" : "no"));
    PeerNames names = PeerNames.of(admin);
    status.path("peers_down").forEach(id -> output.line("down:       " + names.shown(id.asText())));
    output.line("sweeps:     " + status.path("sweeps").asLong());
    output.line(
        "transfers:  %d (%s)"
            .formatted(
                status.path("transfers").asLong(), SizeText.of(status.path("transfer_bytes"))));
    status.path("obstacles").forEach(each -> output.line("waiting:    " + describe(each)));
    return ExitCode.DONE;
  }

  static String describe(JsonNode obstacle) {
    long pins = obstacle.path("pins").asLong();
    return (pins == 1 ? "" : pins + " pins, such as ")
        + obstacle.path("example").asText()
        + ": "
        + obstacle.path("message").asText();
  }
}
