package dev.pinfold.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Version;
import picocli.CommandLine.Command;

/// `pinfold version`.
@Command(
    name = "version",
    description = "Shows the program version, commit and Java version.",
    footer = {
      "",
      "Examples:",
      "  pinfold version",
      "  pinfold version --enc json     the server's version, as in ipfs-cluster-ctl"
    })
public final class VersionCommand extends ClientCommand {

  @Override
  protected ExitCode run() {
    Output output = common.output();
    if (common.speaksClusterCtl()) {
      JsonNode version = server.cluster().ask("GET", "/version", null);
      if (version != null) {
        String number = version.path("version").asText();
        output.thing(version, number, number);
      }
      return ExitCode.DONE;
    }
    Version version = Version.ofThisProgram();
    output.thing(version, version.version(), version.toString());
    return ExitCode.DONE;
  }
}
