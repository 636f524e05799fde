package dev.pinfold.cli.feed;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Subcommands;
import java.util.List;
import picocli.CommandLine;

/// `pinfold feed`.
public final class FeedCommand {
  public static final String NAME = "feed";

  private FeedCommand() {}

  /// Builds the command group for the arguments that follow its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("ls", ListCommand::new)
            .with("status", StatusCommand::new)
            .with("pause", OrderCommand.Pause::new)
            .with("resume", OrderCommand.Resume::new)
            .with("check", OrderCommand.Check::new)
            .with("rebuild", OrderCommand.Rebuild::new),
        arguments,
        "Shows and manages change feeds to other systems.",
        "",
        "Examples:",
        "  pinfold serve --set feeds.lake.to=parquet --set feeds.lake.url=./lake",
        "  pinfold feed ls",
        "  pinfold feed check lake");
  }

  static JsonNode ask(ApiClient admin, String method, String feed, String rest) {
    return admin.send(method, "/v1/feeds/" + ApiClient.segment(feed) + rest, null);
  }

  /// What a feed does, and how far it is.
  static String state(JsonNode feed) {
    long walked = feed.path("walked").asLong();
    return feed.path("state").asText()
        + (walked == 0
            ? ""
            : " " + 100 * walked / Math.max(walked, feed.path("rows").asLong()) + "%")
        + (feed.has("failure") ? ", failing" : "");
  }

  static String checked(JsonNode feed, Output output) {
    return feed.has("checked") ? output.time(feed.path("checked").asText()) : "never";
  }
}
