package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Subcommands;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold webhook`.
public final class WebhookCommand {

  public static final String NAME = "webhook";

  private static final String EVENTS =
      "The event types, separated by commas: pin.pinned, pin.failed, pin.expired, pin.removed,"
          + " pin.unavailable, pin.available, quota.warning, quota.exceeded";

  private WebhookCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("create", Create::new)
            .with("ls", Ls::new)
            .with("set", Change::new)
            .with("rotate", Rotate::new)
            .with("rm", Rm::new)
            .with("test", WebhookDeliveryCommands.Test::new)
            .with("log", WebhookDeliveryCommands.Log::new)
            .with("replay", WebhookDeliveryCommands.Replay::new),
        arguments,
        "Manages the webhooks that notify owners of pin and quota events.",
        "",
        "Examples:",
        "  pinfold webhook create alice https://example.org/hooks/pins",
        "  pinfold webhook log alice wh_3f9c2a7e51d04b68");
  }

  private static String path(String owner) {
    return "/v1/owners/" + ApiClient.segment(owner) + "/webhooks";
  }

  /// A command on one webhook.
  abstract static class OfOne extends ClientCommand {

    @Parameters(index = "0", paramLabel = "OWNER", description = "The owner of the webhook.")
    String owner = "";

    @Parameters(index = "1", paramLabel = "ID", description = "The ID of the webhook.")
    String id = "";

    String path() {
      return WebhookCommand.path(owner) + "/" + ApiClient.segment(id);
    }

    JsonNode ask(String method, String rest, @Nullable Map<String, Object> body) {
      return server.admin().send(method, path() + rest, body);
    }
  }

  private static ExitCode printSecret(JsonNode webhook, Output output, String note) {
    String secret = webhook.path("secret").asText();
    output.thing(webhook, webhook.path("id").asText(), secret);
    output.note(note + "; save the secret now, because it is not shown again");
    return ExitCode.DONE;
  }

  @Command(
      name = "create",
      description = "Creates a webhook and prints its signing secret, which is shown only once.",
      footer = {
        "",
        "Examples:",
        "  pinfold webhook create alice https://example.org/hook --events pin.failed"
      })
  static final class Create extends ClientCommand {

    @Parameters(index = "0", paramLabel = "OWNER", description = "The owner of the events.")
    String owner = "";

    @Parameters(index = "1", paramLabel = "URL", description = "The URL that receives the events.")
    String url = "";

    @Option(
        names = "--events",
        paramLabel = "TYPE",
        split = ",",
        description = EVENTS + " (default: all).")
    @Nullable List<String> events;

    @Option(names = "--description", paramLabel = "TEXT", description = "A description.")
    @Nullable String description;

    @Override
    protected ExitCode run() {
      JsonNode webhook =
          server
              .admin()
              .send(
                  "POST",
                  path(owner),
                  Json.given("url", url, "events", events, "description", description));
      return printSecret(
          webhook, common.output(), "created webhook " + webhook.path("id").asText());
    }
  }

  @Command(
      name = "ls",
      description = "Lists webhooks with their delivery state.",
      footer = {"", "Examples:", "  pinfold webhook ls", "  pinfold webhook ls alice"})
  static final class Ls extends ClientCommand {

    @Parameters(
        paramLabel = "OWNER",
        arity = "0..1",
        description = "List only the webhooks of this owner.")
    @Nullable String owner;

    @Override
    protected ExitCode run() {
      ApiClient admin = server.admin();
      String path = owner == null ? "/v1/webhooks" : path(owner);
      new JsonTable(common.output())
          .add(Column.whole("ID"), "id")
          .add(Column.whole("OWNER"), "owner")
          .add(Column.whole("STATE"), Ls::state)
          .add(Column.number("PENDING"), "pending")
          .add(Column.text("URL", 20), "url")
          .add(Column.text("PROBLEM", 10), Ls::problem)
          .add(Column.whole("EVENTS").wide(), webhook -> Json.joined(webhook.path("events")))
          .print(admin.pages(path, "after", "webhooks"));
      return ExitCode.DONE;
    }

    private static String state(JsonNode webhook) {
      boolean enabled = webhook.path("enabled").asBoolean();
      return !enabled ? "disabled" : webhook.hasNonNull("failing_since") ? "failing" : "ok";
    }

    private static String problem(JsonNode webhook) {
      boolean enabled = webhook.path("enabled").asBoolean();
      return webhook.path(enabled ? "last_error" : "disabled_reason").asText("-");
    }
  }

  @Command(
      name = "set",
      description = "Changes, enables or disables a webhook.",
      footer = {"", "Examples:", "  pinfold webhook set alice wh_3f9c2a7e51d04b68 --enable"})
  static final class Change extends OfOne {
    @Option(names = "--url", paramLabel = "URL", description = "The URL that receives the events.")
    @Nullable String url;

    @Option(names = "--events", paramLabel = "TYPE", split = ",", description = EVENTS + ".")
    @Nullable List<String> events;

    @Option(names = "--description", paramLabel = "TEXT", description = "A description.")
    @Nullable String description;

    @Option(names = "--enable", description = "Resume deliveries.")
    boolean enable;

    @Option(names = "--disable", description = "Stop deliveries, and queue no new events.")
    boolean disable;

    @Override
    protected ExitCode run() {
      if (enable && disable) {
        throw common.usage("specify either --enable or --disable");
      }
      Map<String, Object> body =
          Json.given("url", url, "events", events, "description", description);
      if (enable || disable) {
        body.put("enabled", enable);
      }
      if (body.isEmpty()) {
        throw common.usage("specify at least one change, such as --url or --enable");
      }
      common.output().thing(ask("PATCH", "", body), id, "changed webhook " + id);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "rotate",
      description = "Replaces the signing secret. The old secret also signs for 24 hours.",
      footer = {"", "Examples:", "  pinfold webhook rotate alice wh_3f9c2a7e51d04b68"})
  static final class Rotate extends OfOne {
    @Override
    protected ExitCode run() {
      return printSecret(
          ask("POST", "/rotate", null), common.output(), "rotated the secret of " + id);
    }
  }

  @Command(
      name = "rm",
      description = "Removes a webhook with its pending messages and its delivery log.",
      footer = {"", "Examples:", "  pinfold webhook rm alice wh_3f9c2a7e51d04b68"})
  static final class Rm extends OfOne {
    @Override
    protected ExitCode run() {
      server.admin().ask("DELETE", path(), null);
      common.output().thing(Json.object("id", id, "removed", true), id, "removed webhook " + id);
      return ExitCode.DONE;
    }
  }
}
