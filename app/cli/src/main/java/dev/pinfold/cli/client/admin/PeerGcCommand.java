package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold peer gc`.
@Command(
    name = "gc",
    description = {
      "Starts a garbage collection on one peer, or pauses collection on all peers.",
      "A collection deletes all unpinned blocks, except those of unavailable and unfinished pins."
    },
    footer = {"", "Examples:", "  pinfold peer gc rack-7", "  pinfold peer gc --pause"})
final class PeerGcCommand extends ClientCommand {

  @Parameters(paramLabel = "PEER", arity = "0..1", description = PeerCommand.PEER)
  String peer = "";

  @Option(
      names = "--pause",
      description =
          "Cancel all collections, and refuse scheduled and requested ones until --resume.")
  boolean pause;

  @Option(names = "--resume", description = "End the pause.")
  boolean resume;

  @Override
  protected ExitCode run() {
    if ((peer.isEmpty() ? 0 : 1) + (pause ? 1 : 0) + (resume ? 1 : 0) != 1) {
      throw common.usage("specify exactly one of PEER, --pause and --resume");
    }
    ApiClient admin = server.admin();
    if (peer.isEmpty()) {
      String state = pause ? "paused" : "resumed";
      JsonNode result = post(admin, pause ? "/v1/gc/pause" : "/v1/gc/resume");
      common.output().thing(result, state, state + " garbage collection on all peers");
    } else {
      String id = PeerNames.of(admin).id(peer);
      JsonNode started = post(admin, "/v1/peers/" + ApiClient.segment(id) + "/gc");
      common.output().thing(started, id, "requested a garbage collection on " + id);
    }
    return ExitCode.DONE;
  }

  private static JsonNode post(ApiClient admin, String path) {
    return admin.send("POST", path, null);
  }
}
