package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold peer repair`.
@Command(
    name = "repair",
    description = "Shows the state of repairs, or overrides their suspension.",
    footer = {"", "Examples:", "  pinfold peer repair", "  pinfold peer repair --resume"})
final class PeerRepairCommand implements Callable<Integer> {
  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Option(
      names = "--resume",
      description = "Reallocate the pins of the peers that are down now, however many they are.")
  boolean resume;

  @Override
  public Integer call() {
    ApiClient admin = server.admin();
    JsonNode status =
        Objects.requireNonNull(
            resume
                ? admin.ask("POST", "/v1/repair/resume", null)
                : admin.ask("GET", "/v1/repair", null));
    Output output = common.output();
    boolean suspended = status.path("suspended").asBoolean();
    if (!output.isText()) {
      String state = suspended ? "suspended" : "not suspended";
      output.thing(status, state, state);
      return ExitCode.DONE.number();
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
    return ExitCode.DONE.number();
  }

  static String describe(JsonNode obstacle) {
    long pins = obstacle.path("pins").asLong();
    return (pins == 1 ? "" : pins + " pins, such as ")
        + obstacle.path("example").asText()
        + ": "
        + obstacle.path("message").asText();
  }
}
