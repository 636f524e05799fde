package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Table;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold cluster shards`.
@Command(
    name = "shards",
    description = "Lists the document shards or the shard nodes.",
    footer = {
      "",
      "Examples:",
      "  pinfold cluster shards",
      "  pinfold cluster shards --nodes",
      "Exits with 1 if an alert is firing."
    })
final class ShardsCommand extends ClientCommand {

  @Option(names = "--nodes", description = "List the nodes instead of the shards.")
  boolean nodes;

  static JsonNode ask(ApiClient admin, long from, int limit) {
    return admin.get("/v1/shards?from=" + from + "&limit=" + limit);
  }

  @Override
  protected ExitCode run() {
    return print(server.admin(), nodes, common.output());
  }

  /// Prints the nodes or the shards, and returns the exit code that matches the alerts.
  static ExitCode print(ApiClient admin, boolean nodes, Output output) {
    JsonNode status = ask(admin, 0, nodes ? 0 : 1_000);
    if (nodes) {
      printNodes(status, output);
    } else {
      printShards(status, admin, output);
    }
    output.flush();
    status.path("alerts").forEach(alert -> output.note("ALERT " + alert.asText()));
    return status.path("alerts").isEmpty() ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }

  private static String size(JsonNode bytes) {
    return bytes.isNumber()
        ? (bytes.asLong() < 0 ? "-" : "") + SizeText.of(Math.abs(bytes.asLong()))
        : "";
  }

  private static void printNodes(JsonNode status, Output output) {
    new JsonTable(output)
        .add(Column.whole("NAME"), "name")
        .add(Column.whole("ADDRESS"), "address")
        .add(Column.whole("STATE"), "state")
        .add(Column.whole("REGION").wide(), "region")
        .add(Column.whole("ZONE"), "zone")
        .add(Column.number("REPLICAS"), "copies")
        .add(Column.number("SIZE"), node -> size(node.path("bytes")))
        .add(Column.number("CAPACITY"), node -> size(node.path("capacity")))
        .print(status.path("nodes"));
  }

  private static void printShards(JsonNode first, ApiClient admin, Output output) {
    try (Table table =
        output.table(
            Column.number("SHARD"),
            Column.whole("SLOTS"),
            Column.whole("STATE"),
            Column.whole("LEADER"),
            Column.whole("REPLICAS"),
            Column.number("DOCUMENTS"),
            Column.number("SIZE"),
            Column.number("REQ/S"),
            Column.number("USERS"),
            Column.number("GROWTH/DAY").wide(),
            Column.whole("REGION").wide(),
            Column.whole("TIER").wide())) {
      for (JsonNode page = first;
          page != null;
          page = page.has("next") ? ask(admin, page.path("next").asLong(), 1_000) : null) {
        for (JsonNode shard : page.path("shards")) {
          String copies =
              shard
                  .path("copies")
                  .propertyStream()
                  .map(copy ->
                      copy.getKey()
                          + (copy.getValue().asText().equals("voting")
                              ? ""
                              : "(" + copy.getValue().asText() + ")"))
                  .collect(Collectors.joining(","));
          table.row(
              shard,
              shard.path("id").asText(),
              shard.path("slots").asText(),
              shard.path("state").asText(),
              shard.path("leader").asText("-"),
              copies,
              shard.path("documents").asText(),
              size(shard.path("bytes")),
              shard.path("requests_per_second").asText(),
              shard.path("active_users").asText(),
              size(shard.path("bytes_per_day")),
              shard.path("region").asText(),
              shard.path("tier").asText());
        }
      }
    }
  }
}
