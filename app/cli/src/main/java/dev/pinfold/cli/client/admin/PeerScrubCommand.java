package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold peer scrub`.
@Command(
    name = "scrub",
    description = "Shows when a peer's blocks were last checked, and which replicas are damaged.",
    footer = {
      "",
      "Examples:",
      "  pinfold peer scrub rack-7",
      "  pinfold peer scrub rack-7 --start"
    })
final class PeerScrubCommand extends ClientCommand {

  @Parameters(paramLabel = "PEER", description = PeerCommand.PEER)
  String peer = "";

  @Option(
      names = "--start",
      description = "Ask the agent to start a pass. It does so within 30 seconds.")
  boolean start;

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    String id = PeerNames.of(admin).id(peer);
    String path = "/v1/peers/" + ApiClient.segment(id) + "/scrub";
    JsonNode scrub = admin.send(start ? "POST" : "GET", path, null);
    Output output = common.output();
    String idle = scrub.path("requested").asBoolean() ? "requested" : "idle";
    List<String> lines = new ArrayList<>();
    lines.add(
        "scrub:     "
            + (scrub.hasNonNull("started")
                ? "started " + output.time(scrub.path("started").asText())
                : idle));
    lines.add(
        "verified:  "
            + (scrub.hasNonNull("verified")
                ? output.time(scrub.path("verified").asText())
                : "never"));
    lines.add(
        "checked:   " + scrub.path("pins").asLong() + " pins, " + SizeText.of(scrub.path("bytes")));
    lines.add("repaired:  " + scrub.path("repaired").asLong());
    scrub.path("damaged_cids").forEach(cid -> lines.add("damaged:   " + cid.asText()));
    if (output.isText()) {
      lines.forEach(output::line);
    } else {
      output.thing(scrub, id, id);
    }
    return ExitCode.DONE;
  }
}
