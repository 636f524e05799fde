package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Subcommands;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold cluster home`.
final class HomeCommands {
  private HomeCommands() {}

  static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        "home",
        new Subcommands()
            .with("add", Add::new)
            .with("ls", Ls::new)
            .with("set", Move::new)
            .with("tag", Tag::new),
        arguments,
        "Manages homes, which keep documents in a region.",
        "",
        "Examples:",
        "  pinfold cluster home add eu --region eu-west",
        "  pinfold cluster home tag eu alice");
  }

  static String path(String home) {
    return "/homes/" + ApiClient.segment(home);
  }

  /// The base class of commands that assign a home to a region, and wait for its replicas.
  abstract static class Assigning extends PlacementCommands.Waiting {
    @Parameters(paramLabel = "NAME", description = "Name of the home.")
    String name = "";

    @Option(
        names = "--region",
        required = true,
        paramLabel = "REGION",
        description = "Region for its replicas, as in the nodes' shards.region.")
    String region = "";

    ExitCode assign(String method) throws InterruptedException {
      JsonNode home = find(ask(method, path(name), Map.of("region", region)));
      while (!noWait && !home.path("state").asText().equals("ready")) {
        boolean calm = look().path("under_way").asInt() == 0;
        JsonNode plan = ask("GET", "/plan");
        home = find(ask("GET", "/regions"));
        if (calm && isStuck(plan) && !home.path("state").asText().equals("ready")) {
          return end(plan);
        }
      }
      common
          .output()
          .thing(
              home,
              name,
              "home "
                  + name
                  + switch (home.path("state").asText()) {
                    case "ready" -> " is ready in region ";
                    case "moving" -> " is moving to region ";
                    case "unavailable" -> " is unavailable, and assigned to region ";
                    default -> " is being created in region ";
                  }
                  + region);
      return ExitCode.DONE;
    }

    private static boolean isStuck(JsonNode plan) {
      return !plan.path("stuck").isEmpty()
          && plan.path("steps")
              .valueStream()
              .noneMatch(step -> List.of("order", "spread").contains(step.path("reason").asText()));
    }

    private JsonNode find(JsonNode status) {
      return status
          .path("homes")
          .valueStream()
          .filter(home -> home.path("name").asText().equals(name))
          .findFirst()
          .orElseThrow();
    }
  }

  @Command(
      name = "add",
      description = "Creates a home in a region. A home cannot be removed.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster home add eu --region eu-west",
        "Exits with 1 if the home's replicas cannot be placed."
      })
  static final class Add extends Assigning {
    @Override
    protected ExitCode run() throws InterruptedException {
      return assign("PUT");
    }
  }

  @Command(
      name = "set",
      description = "Moves a home to another region. Document ids do not change.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster home set eu --region eu-north",
        "Exits with 1 if the home's replicas cannot be placed."
      })
  static final class Move extends Assigning {
    @Override
    protected ExitCode run() throws InterruptedException {
      return assign("PATCH");
    }
  }

  @Command(
      name = "ls",
      description = "Lists the homes.",
      footer = {"", "Example:", "  pinfold cluster home ls"})
  static final class Ls extends PlacementCommands.Placing {
    @Override
    protected ExitCode run() {
      JsonNode homes = ask("GET", "/regions").path("homes");
      new JsonTable(common.output())
          .add(Column.whole("NAME"), "name")
          .add(Column.whole("REGION"), "region")
          .add(Column.whole("STATE"), "state")
          .add(Column.number("SHARDS"), "shards")
          .add(Column.number("DOCUMENTS"), "documents")
          .add(Column.number("SIZE"), home -> SizeText.of(home.path("bytes").asLong()))
          .add(Column.whole("SLOTS").wide(), "slots")
          .print(homes);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "tag",
      description = "Prints the hash tag that keeps a key's documents in a home.",
      footer = {"", "Example:", "  pinfold cluster home tag eu alice"})
  static final class Tag extends PlacementCommands.Placing {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the home.")
    String name = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Key, such as a user's id.")
    String key = "";

    @Override
    protected ExitCode run() {
      JsonNode issued = ask("GET", path(name) + "/tag?key=" + ApiClient.encode(key));
      String tag = issued.path("tag").asText();
      common.output().thing(issued, tag, tag);
      return ExitCode.DONE;
    }
  }
}
