package dev.pinfold.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Version;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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
public final class VersionCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Override
  public Integer call() {
    Output output = common.output();
    if (common.speaksClusterCtl()) {
      JsonNode version = server.cluster().ask("GET", "/version", null);
      if (version != null) {
        String number = version.path("version").asText();
        output.thing(version, number, number);
      }
      return ExitCode.DONE.number();
    }
    Version version = Version.ofThisProgram();
    output.thing(version, version.version(), version.toString());
    return ExitCode.DONE.number();
  }
}
