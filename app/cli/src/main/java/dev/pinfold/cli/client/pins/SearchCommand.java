package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold search`.
@Command(
    name = "search",
    description = "Searches the pins of all owners by name, newest first.",
    footer = {
      "",
      "Examples:",
      "  pinfold search holiday 2024",
      "  pinfold search --owner alice --meta kind=video --tag public"
    })
public final class SearchCommand extends ClientCommand {
  private static final int PAGE = 1_000;

  @Mixin LabelOptions labels = new LabelOptions();

  @Parameters(
      paramLabel = "WORD",
      description = "Substrings that the name must all contain (case-insensitive), or one CID.")
  List<String> words = List.of();

  @Option(names = "--owner", paramLabel = "OWNER", description = "Show only pins of this owner.")
  @Nullable String owner;

  @Option(
      names = "--status",
      paramLabel = "STATUS,...",
      description = "Show only pins with these statuses: queued, pinning, pinned, failed.")
  @Nullable String status;

  @Option(
      names = "--meta",
      paramLabel = "KEY=VALUE",
      description = "Show only pins with this metadata. If repeated, pins must match all entries.")
  Map<String, String> metadata = new LinkedHashMap<>();

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "20",
      description = "Maximum number of results (default: 20).")
  int limit;

  @Override
  protected ExitCode run() {
    Map<String, @Nullable Object> query = labels.parameters();
    query.put("q", String.join(" ", words));
    query.put("owner", owner);
    query.put("status", status);
    query.put("meta", Json.text(metadata));
    ApiClient admin = server.admin();
    Output output = common.output();
    int left = limit;
    try (Table pins =
        output.table(
            Column.whole("CID"),
            Column.whole("OWNER"),
            Column.whole("STATUS"),
            Column.text("NAME", 12),
            Column.whole("CREATED").wide())) {
      do {
        query.put("limit", Math.min(left, PAGE));
        JsonNode page = admin.get("/v1/search" + PinPaths.query(query));
        for (JsonNode pin : page.path("pins")) {
          pins.row(
              pin,
              Stream.of("cid", "owner", "status", "name", "created")
                  .map(member -> pin.path(member).asText())
                  .toArray(String[]::new));
          left--;
        }
        query.put("cursor", page.path("next").textValue());
      } while (query.get("cursor") != null && left > 0);
    }
    output.flush();
    if (left == limit) {
      output.note("no pin matches");
      return ExitCode.NOT_FOUND;
    }
    if (query.get("cursor") != null) {
      output.note("more results are available: raise --limit");
    }
    return ExitCode.DONE;
  }
}
