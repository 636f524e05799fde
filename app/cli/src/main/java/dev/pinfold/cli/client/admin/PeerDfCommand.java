package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Table;
import java.util.Comparator;
import picocli.CommandLine.Command;

/// `pinfold peer df`.
@Command(
    name = "df",
    description =
        "Shows the peers' disk space, garbage collection, and when the fleet will be full.",
    footer = {"", "Examples:", "  pinfold peer df", "  pinfold peer df --json"})
final class PeerDfCommand extends ClientCommand {
  private static final int NAME_LEAST = 10;

  @Override
  protected ExitCode run() {
    JsonNode fleet = server.admin().get("/v1/capacity");
    Output output = common.output();
    if (output.isJson()) {
      output.json(fleet);
      return ExitCode.DONE;
    }
    try (Table table =
        output.table(
            Column.text("PEER", NAME_LEAST),
            Column.number("CAPACITY"),
            Column.number("USED"),
            Column.number("USE%"),
            Column.number("ALLOCATED"),
            Column.number("GARBAGE"),
            Column.number("ROOM"))) {
      fleet
          .path("peers")
          .valueStream()
          .sorted(Comparator.comparing(peer -> peer.path("name").asText()))
          .forEach(peer -> print(peer, table));
    }
    if (output.isText()) {
      output.line("");
      output.line(
          "fleet:     "
              + size(fleet, "used_bytes")
              + " of "
              + size(fleet, "capacity_bytes")
              + " used");
      output.line("forecast:  " + forecast(fleet, output));
      output.line("gc:        " + collection(fleet.path("gc")));
    }
    return ExitCode.DONE;
  }

  private static void print(JsonNode peer, Table table) {
    JsonNode space = peer.path("space");
    String name = peer.path("name").asText();
    table.row(
        peer,
        name.isEmpty() ? peer.path("id").asText() : name,
        size(space, "capacity_bytes"),
        size(space, "used_bytes"),
        space.path("used_percent").asText() + "%",
        size(space, "allocated_bytes"),
        size(peer, "garbage_bytes"),
        size(space, "room_bytes"));
    if (!space.path("file_system_measured").asBoolean()) {
      table.remark("the file system is not measured; see the agent's --ipfs-disk option");
    }
    String error = peer.path("last_gc").path("error").asText();
    if (!error.isEmpty()) {
      table.remark("last scheduled garbage collection: " + error);
    }
  }

  private static String forecast(JsonNode fleet, Output output) {
    if (!fleet.has("growth_bytes_per_day")) {
      return "available after two hours";
    }
    return fleet.hasNonNull("full_at")
        ? "grows by "
            + size(fleet, "growth_bytes_per_day")
            + " per day; full "
            + output.time(fleet.path("full_at").asText())
        : "not filling up";
  }

  private static String collection(JsonNode gc) {
    if (gc.hasNonNull("paused_since")) {
      return "paused; resume it with \"pinfold peer gc --resume\"";
    }
    if (gc.path("watermark_percent").asInt() == 0) {
      return "off; set gc.watermark to schedule it";
    }
    if (gc.hasNonNull("running")) {
      return "running on " + gc.path("running").asText();
    }
    return gc.hasNonNull("suspended")
        ? "suspended: " + gc.path("suspended").asText()
        : "starts at " + gc.path("watermark_percent").asInt() + "% used";
  }

  private static String size(JsonNode parent, String field) {
    return SizeText.of(parent.path(field));
  }
}
