package dev.pinfold.cli.feed;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold feed status`.
@Command(
    name = "status",
    description = "Shows a feed's status and the rows that its sink rejected.",
    footer = {
      "",
      "Examples:",
      "  pinfold feed status search",
      "Exits with 1 if the feed is failing or an alert is firing."
    })
final class StatusCommand extends ClientCommand {

  @Parameters(paramLabel = "FEED", description = "The feed name.")
  String name = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "10",
      description = "Maximum number of rejected rows to show (default 10).")
  int limit;

  @Override
  protected ExitCode run() {
    ApiClient admin = server.admin();
    Output output = common.output();
    JsonNode feed = FeedCommand.ask(admin, "GET", name, "");
    output.thing(feed, name, "to:       " + feed.path("to").asText());
    if (output.isText()) {
      output.line("state:    " + FeedCommand.state(feed));
      output.line(
          "position: "
              + feed.path("position")
              + ", up to "
              + feed.path("lag_ms").asLong() / 1_000
              + " s behind");
      output.line("checked:  " + FeedCommand.checked(feed, output));
      feed.optional("failure").ifPresent(failure -> output.line("failure:  " + failure.asText()));
      feed.path("alerts").forEach(alert -> output.line("alert:    " + alert.asText()));
    }
    for (JsonNode refused :
        FeedCommand.ask(admin, "GET", name, "/refused?limit=" + limit).path("refused")) {
      String key = refused.path("key").asText();
      output.thing(
          refused,
          key,
          "refused:  "
              + key
              + ": "
              + refused.path("reason").asText()
              + " "
              + refused.path("row").asText());
    }
    return feed.has("failure") || !feed.path("alerts").isEmpty()
        ? ExitCode.NOT_FOUND
        : ExitCode.DONE;
  }
}
