package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Table;
import dev.pinfold.cli.command.Watching;
import dev.pinfold.model.GoDuration;
import dev.pinfold.model.Rfc3339;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold events`.
@Command(
    name = "events",
    description = "Shows the audit log or the history of a pin, newest first.",
    footer = {
      "",
      "Examples:",
      "  pinfold events --since 24h",
      "  pinfold events --kind owner_changed,token_created --caller operator",
      "  pinfold events CID",
      "  pinfold events c8f684019fae",
      "  pinfold events import:7",
      "Kinds: owner_created, owner_changed, owner_removed, owner_handed_over,",
      "token_created, token_revoked, import_begun, import_ended, settings_changed,",
      "peer_removed, store_moved, checkpoint_made, unpins_released, cluster_changed,",
      "job_begun, job_stopped, feed_changed, webhook_created, webhook_changed,",
      "webhook_removed, webhook_replayed, denied_pin_removed."
    })
public final class EventsCommand extends ClientCommand {

  private static final int PAGE = 1_000;
  private static final int TEXT_LEAST = 8;

  /// Matches a request ID from the `X-Request-Id` header, or a prefix of one. No CID matches.
  private static final Pattern REQUEST = Pattern.compile("[0-9a-f]{6,24}");

  /// Matches the actors of pin events that the audit log describes.
  private static final Pattern ACTOR = Pattern.compile("(token|job|import):[0-9a-f]+");

  @Parameters(
      paramLabel = "CID",
      arity = "0..1",
      description =
          "A CID, to show its history; a request ID (X-Request-Id), to show the changes made by"
              + " that request; or token:ID, job:ID or import:NUMBER from a pin's history, to show"
              + " who created it.")
  @Nullable String cid;

  @Mixin Watching watching = new Watching();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Show events at or after this time: a timestamp such as 2026-01-31T08:00:00Z, or an"
              + " age such as 24h.")
  @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Show events before this time, in the same forms as --since.")
  @Nullable String until;

  @Option(
      names = "--caller",
      paramLabel = "NAME",
      description = "Show only changes made with this token or by this user.")
  @Nullable String caller;

  @Option(
      names = "--kind",
      paramLabel = "KIND,...",
      description = "Show only events of these kinds.")
  @Nullable String kind;

  @Option(
      names = "--owner",
      paramLabel = "OWNER",
      description = "Show only changes that affect this owner.")
  @Nullable String owner;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "Maximum number of events (default: 100).")
  int limit;

  @Override
  protected ExitCode run() throws InterruptedException {
    if (limit < 1) {
      throw common.usage("--limit must be at least 1");
    }
    ApiClient admin = server.admin();
    String request =
        cid != null && (REQUEST.matcher(cid).matches() || ACTOR.matcher(cid).matches())
            ? cid
            : null;
    String pin = cid == null || request != null ? null : PinArguments.cid(cid, server);
    if (pin != null && !conditions().values().stream().allMatch(Objects::isNull)) {
      throw common.usage("a CID cannot be combined with filter options");
    }
    return watching.run(common, () -> print(admin, pin, request));
  }

  private Map<String, @Nullable Object> conditions() {
    Map<String, @Nullable Object> query = new LinkedHashMap<>();
    query.put("after", time(since));
    query.put("before", time(until));
    query.put("caller", caller);
    query.put("kind", kind);
    query.put("owner", owner);
    return query;
  }

  private void print(ApiClient admin, @Nullable String pin, @Nullable String request) {
    String path = pin == null ? "/v1/events" : "/v1/pins/" + ApiClient.segment(pin) + "/events";
    Map<String, @Nullable Object> query = conditions();
    Output output = common.output();
    int left = limit;
    try (Table events = table(output)) {
      do {
        query.put("limit", request == null ? Math.min(left, PAGE) : PAGE);
        JsonNode page = admin.get(path + PinPaths.query(query));

        for (JsonNode event : page.path("events")) {
          if (left > 0 && (request == null || matches(event, request))) {
            row(events, event, output);
            left--;
          }
        }
        query.put("cursor", page.path("next").textValue());
      } while (query.get("cursor") != null && left > 0);
    }
  }

  /// @param wanted an HTTP request ID or an actor
  private static boolean matches(JsonNode event, String wanted) {
    int colon = wanted.indexOf(':');
    if (colon < 0) {
      return event.path("request_id").asText().startsWith(wanted);
    }
    String details = event.path("details").asText();
    return event.path("kind").asText().startsWith(wanted.substring(0, colon))
        && (details.equals(wanted)
            || details.split("[ :]", 2)[0].equals(wanted.substring(colon + 1)));
  }

  private static Table table(Output output) {
    return output.table(
        Column.whole("TIME"),
        Column.whole("KIND"),
        Column.text("CALLER", TEXT_LEAST),
        Column.text("OWNER", TEXT_LEAST),
        Column.text("PEER", TEXT_LEAST),
        Column.text("DETAILS", TEXT_LEAST),
        Column.whole("REQUEST").wide());
  }

  private static void row(Table events, JsonNode event, Output output) {
    events.row(
        event,
        output.time(event.path("at").asText()),
        event.path("kind").asText(),
        event.path("caller").asText(event.path("actor").asText("")),
        event.path("owner").asText(""),
        event.path("peer").asText(""),
        event.path("details").asText(""),
        event.path("request_id").asText(event.path("request").asText("")));
  }

  /// Converts an age to a timestamp. Any other value is passed through.
  private @Nullable String time(@Nullable String text) {
    if (text == null) {
      return null;
    }
    try {
      return Rfc3339.format(Instant.now().minus(GoDuration.parse(text)));
    } catch (ProblemException _) {
      // The server validates the timestamp.
      return text;
    }
  }
}
