package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that show and change the regions of documents.
final class RegionCommands {
  private RegionCommands() {}

  @Command(
      name = "share",
      description = "Shows or sets each region's share of the shards that have no home.",
      footer = {
        "",
        "Examples:",
        "  pinfold cluster share",
        "  pinfold cluster share eu-west=40 us-east=60",
        "The arguments replace all shares. A region without a share keeps only its homes.",
        "Without shards.balance, run \"pinfold cluster apply\" to move the shards."
      })
  static final class Share extends PlacementCommands.Placing {
    private static final Pattern SHARE = Pattern.compile("([^=]+)=(\\d{1,9})%?");

    @Parameters(paramLabel = "REGION=SHARE", description = "Relative shares, such as percentages.")
    List<String> arguments = new ArrayList<>();

    @Option(
        names = "--clear",
        description = "Remove all shares, so that regions are filled in proportion to capacity.")
    boolean clear;

    @Override
    protected ExitCode run() {
      if (clear && !arguments.isEmpty()) {
        throw common.usage("--clear cannot be combined with shares");
      }
      boolean shows = !clear && arguments.isEmpty();
      print((shows ? ask("GET", "/regions") : ask("PUT", "/shares", parse())), common.output());
      return ExitCode.DONE;
    }

    private Map<String, Integer> parse() {
      Map<String, Integer> shares = new LinkedHashMap<>();
      for (String argument : arguments) {
        Matcher share = SHARE.matcher(argument);
        if (!share.matches()) {
          throw common.usage("\"" + argument + "\" is not REGION=SHARE with a whole number");
        }
        if (shares.put(share.group(1), Integer.valueOf(share.group(2))) != null) {
          throw common.usage("region " + share.group(1) + " is given twice");
        }
      }
      return shares;
    }

    private static void print(JsonNode status, Output output) {
      JsonNode regions = status.path("regions");
      new JsonTable(output)
          .add(Column.whole("REGION"), "name")
          .add(Column.number("NODES"), "nodes")
          .add(Column.number("SHARE"), region -> percent(region, regions, "share"))
          .add(Column.number("SHARDS"), "shards")
          .add(Column.number("OF SHARDS"), region -> percent(region, regions, "shards"))
          .add(Column.number("SIZE"), region -> SizeText.of(region.path("bytes").asLong()))
          .add(Column.number("OF SIZE"), region -> percent(region, regions, "bytes"))
          .print(regions);
    }

    private static String percent(JsonNode region, JsonNode regions, String field) {
      double total = regions.valueStream().mapToDouble(each -> each.path(field).asDouble()).sum();
      return total == 0
          ? "-"
          : String.format(Locale.ROOT, "%.1f%%", 100 * region.path(field).asDouble() / total);
    }
  }

  @Command(
      name = "locate",
      description = "Shows the home, shard and replicas of a document id.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster locate '{alice:eu:113}17'",
        "Exits with 1 if the id's hash tag names a home but was not issued for it."
      })
  static final class Locate extends PlacementCommands.Placing {
    @Parameters(paramLabel = "ID", description = "Document id. The document need not exist.")
    String id = "";

    @Override
    protected ExitCode run() {
      JsonNode location = ask("GET", "/location?id=" + ApiClient.encode(id));
      String home = location.path("home").asText("");
      String replicas =
          location
              .path("replicas")
              .propertyStream()
              .map(replica ->
                  replica.getKey()
                      + (replica.getValue().asText().isEmpty()
                          ? ""
                          : " (" + replica.getValue().asText() + ")"))
              .collect(Collectors.joining(", "));
      Output output = common.output();
      output.thing(
          location,
          location.path("shard").asText(),
          (home.isEmpty() ? "no home" : "home " + home)
              + ", shard "
              + location.path("shard").asText()
              + ", replicas on "
              + replicas);
      String named = location.path("named_home").asText(home);
      if (named.equals(home)) {
        return ExitCode.DONE;
      }
      output.flush();
      output.note(
          "the hash tag was not issued for home "
              + named
              + ": get one with \"pinfold cluster home tag\"");
      return ExitCode.NOT_FOUND;
    }
  }

  @Command(
      name = "move-tag",
      description = "Moves all documents of a hash tag to a home, which changes their ids.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster move-tag '{alice}' --home eu",
        "Pause the writes to the old tag first, and afterwards update references to the old ids."
      })
  static final class MoveTag extends PlacementCommands.Placing {
    @Parameters(paramLabel = "TAG", description = "Current hash tag, with its braces.")
    String tag = "";

    @Option(names = "--home", required = true, paramLabel = "NAME", description = "The new home.")
    String home = "";

    @Override
    protected ExitCode run() {
      JsonNode moved = ask("POST", HomeCommands.path(home) + "/moves", Map.of("tag", tag));
      String to = moved.path("tag").asText();
      common
          .output()
          .thing(moved, to, moved.path("documents") + " documents moved from " + tag + " to " + to);
      return ExitCode.DONE;
    }
  }
}
