package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold owner link`.
@Command(
    name = "link",
    description = "Creates an expiring signed link to an owner's content on the gateway.",
    footer = {
      "",
      "Example:",
      "  pinfold owner link alice CID/report.pdf --expire-in 24h",
      "The link ends earlier if the token that creates it expires or is revoked.",
      "Prints only the path and query if the server does not know the gateway's public URL."
    })
final class OwnerLinkCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "OWNER", description = "The owner's name.")
  String owner = "";

  @Parameters(
      index = "1",
      paramLabel = "CID[/PATH]",
      description = "The content that the link permits, including everything below it.")
  String path = "";

  @Option(
      names = "--expire-in",
      paramLabel = "DURATION",
      description = "The link's lifetime, such as 15m or 72h (default: 1h).")
  String lifetime = "1h";

  @Override
  protected ExitCode run() {
    JsonNode link =
        server
            .admin()
            .send(
                "POST",
                "/v1/owners/" + ApiClient.segment(owner) + "/links",
                Map.of("path", path, "expires_in", lifetime));
    String url = link.path("url").asText(link.path("path").asText());
    common.output().thing(link, url, url);
    common.output().note("the link expires at " + link.path("expires_at").asText());
    if (!link.hasNonNull("url")) {
      common
          .output()
          .note(
              "this is only a path, because the server does not know the gateway's address; set ipfs.gateway-url");
    }
    return ExitCode.DONE;
  }
}
