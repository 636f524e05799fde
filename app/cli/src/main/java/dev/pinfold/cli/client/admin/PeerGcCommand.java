package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `pinfold peer gc`.
@Command(
    name = "gc",
    description = {
      "Starts a garbage collection on one peer.",
      "It deletes all unpinned blocks, even while scheduled collection is suspended."
    },
    footer = {"", "Example:", "  pinfold peer gc rack-7"})
final class PeerGcCommand implements Callable<Integer> {
  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Parameters(paramLabel = "PEER", description = PeerCommand.PEER)
  String peer = "";

  @Override
  public Integer call() {
    ApiClient admin = server.admin();
    String id = PeerNames.of(admin).id(peer);
    JsonNode started =
        Objects.requireNonNull(
            admin.ask("POST", "/v1/peers/" + ApiClient.segment(id) + "/gc", null));
    common.output().thing(started, id, "requested a garbage collection on " + id);
    return ExitCode.DONE.number();
  }
}
