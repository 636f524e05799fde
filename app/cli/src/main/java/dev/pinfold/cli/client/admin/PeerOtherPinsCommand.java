package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Table;
import dev.pinfold.http.exchange.IpfsLink;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold peer other-pins`.
@Command(
    name = "other-pins",
    description = {
      "Lists the pins of a peer's daemon that Pinfold does not manage, or removes some of them.",
      "Exits with 1 if a pin was not removed."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold peer other-pins rack-7",
      "  pinfold peer other-pins rack-7 --remove CID"
    })
final class PeerOtherPinsCommand extends ClientCommand {
  private static final int REMOVALS = 100;

  @Parameters(paramLabel = "PEER", description = PeerCommand.PEER)
  String peer = "";

  @Option(
      names = "--remove",
      paramLabel = "CID",
      arity = "1..*",
      description = "Unpin these CIDs. The next garbage collection deletes their blocks.")
  List<String> remove = new ArrayList<>();

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    String path = "/v1/peers/" + ApiClient.segment(PeerNames.of(admin).id(peer)) + "/other-pins";
    if (!remove.isEmpty()) {
      return remove(admin, path + "/remove");
    }
    try (Table table = common.output().table(Column.whole("CID"), Column.whole("MODE"))) {
      admin.lines(
          "POST",
          path + "/list",
          pin -> table.row(pin, pin.path("cid").asText(), pin.path("mode").asText()));
    }
    return ExitCode.DONE;
  }

  private ExitCode remove(ApiClient admin, String path) {
    List<JsonNode> results = new ArrayList<>();
    try (Table table = common.output().table(Column.whole("CID"), Column.whole("RESULT"))) {
      for (int from = 0; from < remove.size(); from += REMOVALS) {
        List<String> cids =
            remove.subList(from, Math.min(remove.size(), from + REMOVALS)).stream()
                .map(IpfsLink::plain)
                .toList();
        admin.lines(
            "POST",
            path,
            Json.text(Json.object("cids", cids)),
            result -> {
              results.add(result);
              table.row(
                  result, result.path("cid").asText(), result.path("error").asText("removed"));
            });
      }
    }
    boolean kept = results.stream().anyMatch(result -> result.hasNonNull("error"));
    return kept ? ExitCode.NOT_FOUND : ExitCode.DONE;
  }
}
