package dev.pinfold.cli.feed;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Watching;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold feed ls`.
@Command(
    name = "ls",
    description = "Lists feeds with their state and lag.",
    footer = {"", "Examples:", "  pinfold feed ls --watch"})
final class ListCommand extends ClientCommand {
  @Mixin Watching watching = new Watching();

  @Override
  protected ExitCode run() throws InterruptedException {
    ApiClient admin = server.admin();
    return watching.run(common, () -> print(admin.get("/v1/feeds").path("feeds")));
  }

  private void print(JsonNode feeds) {
    Output output = common.output();
    if (feeds.isEmpty()) {
      output.note("the server has no feeds; see \"pinfold feed --help\" for an example");
      return;
    }
    new JsonTable(output)
        .add(Column.whole("NAME"), "name")
        .add(Column.whole("STATE"), feed -> FeedCommand.state(feed))
        .add(Column.number("BEHIND"), feed -> feed.path("lag_ms").asLong() / 1_000 + "s")
        .add(Column.whole("CHECKED"), feed -> FeedCommand.checked(feed, output))
        .add(
            Column.whole("ALERTS"),
            feed ->
                feed.path("alerts")
                    .propertyStream()
                    .map(Map.Entry::getKey)
                    .reduce((one, next) -> one + "," + next)
                    .orElse("-"))
        .add(Column.text("TO", 10), "to")
        .print(feeds);
  }
}
