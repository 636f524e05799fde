package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Table;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The subcommands of `pinfold webhook` that send and show messages.
final class WebhookDeliveryCommands {

  private static final int PAGE = 1_000;

  private WebhookDeliveryCommands() {}

  @Command(
      name = "test",
      description = "Queues a test event. Its result appears in the delivery log.",
      footer = {"", "Examples:", "  pinfold webhook test alice wh_3f9c2a7e51d04b68"})
  static final class Test extends WebhookCommand.OfOne {
    @Override
    protected ExitCode run() {
      JsonNode queued = ask("POST", "/test", null);
      String message = queued.path("id").asText();
      common.output().thing(queued, message, "queued " + message);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "log",
      description = "Lists the deliveries of a webhook, newest first.",
      footer = {"", "Examples:", "  pinfold webhook log alice wh_3f9c2a7e51d04b68 --state failed"})
  static final class Log extends WebhookCommand.OfOne {
    @Option(
        names = "--state",
        paramLabel = "STATE",
        description =
            "List only messages in this state: pending, delivered, failed, or failing for all whose last attempt failed.")
    @Nullable String state;

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "The maximum number of messages (default: 100).")
    int limit = 100;

    @Override
    protected ExitCode run() {
      if (limit < 1) {
        throw common.usage("--limit must be at least 1");
      }
      Output output = common.output();
      String filter = state == null ? "" : "&state=" + ApiClient.encode(state);
      try (Table table =
          output.table(
              Column.whole("ID"),
              Column.whole("TIME"),
              Column.whole("TYPE"),
              Column.whole("STATE"),
              Column.number("ATTEMPTS"),
              Column.text("ERROR", 10))) {
        String next = "";
        for (int left = limit; left > 0 && next != null; ) {
          String token = next.isEmpty() ? "" : "&token=" + ApiClient.encode(next);
          JsonNode page =
              ask("GET", "/deliveries?max=" + Math.min(left, PAGE) + filter + token, null);
          for (JsonNode message : page.path("deliveries")) {
            left--;
            table.row(
                message,
                message.path("id").asText(),
                output.time(message.path("timestamp").asText()),
                message.path("type").asText(),
                message.path("state").asText(),
                message.path("attempts").asText(),
                message.path("error").asText("-"));
          }
          next = page.path("next").textValue();
        }
      }
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "replay",
      description = "Sends messages from the delivery log again, with their original IDs.",
      footer = {
        "",
        "Examples:",
        "  pinfold webhook replay alice wh_3f9c2a7e51d04b68 --state failed"
      })
  static final class Replay extends WebhookCommand.OfOne {
    @Option(names = "--message", paramLabel = "ID", description = "Send only this message.")
    @Nullable String message;

    @Option(
        names = "--state",
        paramLabel = "STATE",
        description =
            "Send only messages in this state: pending, delivered, failed, or failing for all whose last attempt failed.")
    @Nullable String state;

    @Option(
        names = "--since",
        paramLabel = "TIME",
        description = "Send only events from this RFC 3339 time on.")
    @Nullable String since;

    @Override
    protected ExitCode run() {
      Map<String, Object> filter = Json.given("id", message, "state", state, "since", since);
      if (filter.isEmpty()) {
        throw common.usage("select the messages with --message, --state or --since");
      }
      JsonNode result = ask("POST", "/replay", filter);
      String count = result.path("replayed").asText();
      common.output().thing(result, count, "messages queued again: " + count);
      return ExitCode.DONE;
    }
  }
}
