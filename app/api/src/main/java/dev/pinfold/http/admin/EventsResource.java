package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.parts.DenylistResource;
import dev.pinfold.http.admin.parts.TrackedNamesResource;
import dev.pinfold.http.admin.parts.WebhooksResource;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.AuditLog;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Serves the audit log.
final class EventsResource {

  private static final int PAGE = 100;
  private static final int PAGE_MAX = 1_000;
  private static final List<String> KINDS =
      Stream.concat(
              Arrays.stream(AuditEvent.Kind.values()).map(AuditEvent.Kind::word),
              Stream.of(
                  WebhooksResource.CREATED,
                  WebhooksResource.CHANGED,
                  WebhooksResource.REMOVED,
                  WebhooksResource.REPLAYED,
                  TrackedNamesResource.CREATED,
                  TrackedNamesResource.CHANGED,
                  TrackedNamesResource.REMOVED,
                  DenylistResource.PIN_REMOVED))
          .toList();
  private static final Pattern CURSOR = Pattern.compile("[0-9a-f]{24}");

  private final AuditLog log;

  EventsResource(AuditLog log) {
    this.log = log;
  }

  void list(Exchange exchange) {
    Parameters parameters =
        Parameters.of(exchange, "after", "before", "caller", "kind", "owner", "limit", "cursor");
    AuditLog.Query query =
        new AuditLog.Query(
            parameters.time("after"),
            parameters.time("before"),
            parameters.text("caller"),
            kinds(parameters),
            parameters.text("owner"));
    int limit = (int) parameters.number("limit", PAGE, 1, PAGE_MAX);
    String cursor = parameters.text("cursor");
    if (cursor != null && !CURSOR.matcher(cursor).matches()) {
      throw Parameters.invalid("cursor", cursor, "the \"next\" value of the previous page");
    }
    AuditLog.Page page = log.list(query, limit, cursor);
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("events");
              page.events().forEach(event -> print(event, json));
              json.endArray().text("next", page.next()).endObject();
            }));
  }

  private static List<String> kinds(Parameters parameters) {
    List<String> kinds = parameters.list("kind", KINDS.size());
    for (String kind : kinds) {
      if (!KINDS.contains(kind)) {
        throw Parameters.invalid("kind", kind, String.join(", ", KINDS));
      }
    }
    return kinds;
  }

  private static void print(AuditEvent event, JsonWriter json) {
    json.beginObject()
        .text("at", Rfc3339.format(event.at()))
        .text("kind", event.kind())
        .text("caller", event.caller())
        .text("request_id", event.requestId())
        .text("owner", event.owner())
        .text("details", event.details())
        .endObject();
  }
}
