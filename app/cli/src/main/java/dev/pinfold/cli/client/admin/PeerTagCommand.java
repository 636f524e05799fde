package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold peer tag`.
@Command(
    name = "tag",
    description = "Sets or removes tags of a peer. Its other tags stay.",
    footer = {
      "",
      "Examples:",
      "  pinfold peer tag ams1 region=eu tier=cold",
      "  pinfold peer tag ams1 --remove rack",
      "Replicas that no longer match their storage class or tier move to other peers."
    })
final class PeerTagCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "PEER", description = PeerCommand.PEER)
  String peer = "";

  @Parameters(index = "1..*", paramLabel = "KEY=VALUE", description = "The tags to set.")
  Map<String, String> added = Map.of();

  @Option(names = "--remove", paramLabel = "KEY", description = "Remove a tag. Can be repeated.")
  List<String> removed = List.of();

  /// Formats the field `tags` of a peer or a token.
  static String describe(JsonNode json) {
    return json.path("tags")
        .propertyStream()
        .map(tag -> tag.getKey() + "=" + tag.getValue().asText())
        .collect(Collectors.joining(","));
  }

  @Override
  protected ExitCode run() {
    if (added.isEmpty() && removed.isEmpty()) {
      throw common.usage("specify a tag as KEY=VALUE, or --remove KEY");
    }
    ApiClient admin = server.admin();
    PeerNames names = PeerNames.of(admin);
    String id = names.id(peer);
    String path = "/v1/peers/" + ApiClient.segment(id);

    Map<String, String> tags = new TreeMap<>();
    admin.get(path).path("tags").forEachEntry((key, value) -> tags.put(key, value.asText()));
    removed.forEach(tags::remove);
    tags.putAll(added);

    JsonNode result = admin.send("PUT", path + "/tags", Json.object("tags", tags));
    common
        .output()
        .thing(
            result, id, names.shown(id) + ": " + (tags.isEmpty() ? "no tags" : describe(result)));
    return ExitCode.DONE;
  }
}
