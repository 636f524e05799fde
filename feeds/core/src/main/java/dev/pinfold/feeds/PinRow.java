package dev.pinfold.feeds;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;

/// A pin with its requests and placements. Its JSON fields are a public format, documented in
/// docs/reference/feed-formats.md.
///
/// @param key the CID
/// @param requests the requests, sorted by id; their versions are not meaningful
/// @param events the pin's events, for sinks that store them; they are not part of [#members]
/// @param owners maps owner ids to names
public record PinRow(
    String key,
    Pin pin,
    List<PinRequest> requests,
    List<PinEvent> events,
    IntFunction<String> owners)
    implements Row {
  /// The only metadata key of a request that was truncated to limit the size of its row. Such a
  /// request has no tags, and only the start of its name.
  public static final String TRUNCATED = "pinfold:truncated";

  /// A request with the name of its owner.
  public record Owned(String owner, PinRequest request) {}

  /// Metadata is a list of pairs so that owners cannot add fields to a search index.
  private static final List<Column<Map.Entry<String, String>>> METADATA =
      List.of(
          Column.of("key", Column.Type.TEXT, Map.Entry::getKey),
          Column.of("value", Column.Type.TEXT, Map.Entry::getValue));

  public static final List<Column<Owned>> REQUEST_COLUMNS =
      List.of(
          Column.of("id", Column.Type.UUID, r -> r.request().id()),
          Column.of("owner", Column.Type.TEXT, Owned::owner),
          Column.of("owner_id", Column.Type.INT, r -> r.request().owner()),
          Column.of("name", Column.Type.TEXT, r -> r.request().spec().name()),
          Column.of("priority", Column.Type.TEXT, r -> r.request().spec().priority().word()),
          Column.of("created", Column.Type.TIME, r -> r.request().created()),
          Column.of("expires", Column.Type.NULLABLE_TIME, r -> r.request().spec().expireAt()),
          Column.of("tags", Column.Type.TEXT_ARRAY, r -> r.request().spec().tags()),
          Column.rows("metadata", METADATA, r -> r.request().spec().metadata().entrySet()));

  public static final List<Column<Map.Entry<String, Placement>>> PLACEMENT_COLUMNS =
      List.of(
          Column.of("peer", Column.Type.TEXT, Map.Entry::getKey),
          Column.of("status", Column.Type.TEXT, p -> p.getValue().status().word()),
          Column.of("attempts", Column.Type.INT, p -> p.getValue().attempts()),
          Column.of("error", Column.Type.TEXT, p -> p.getValue().error()),
          Column.of("since", Column.Type.TIME, p -> p.getValue().observed()));

  /// The columns of a pin. Every sink derives its schema from this list.
  public static final List<Column<PinRow>> COLUMNS =
      List.of(
          Column.of("cid", Column.Type.TEXT, PinRow::key),
          Column.of("status", Column.Type.ENUM, row -> row.pin().status().word()),
          Column.of("size", Column.Type.LONG, row -> row.pin().size()),
          Column.of("replication_min", Column.Type.INT, row -> row.pin().replicationMin()),
          Column.of("replication_max", Column.Type.INT, row -> row.pin().replicationMax()),
          Column.of("updated", Column.Type.TIME, row -> row.pin().updated()),
          Column.rows("requests", REQUEST_COLUMNS, PinRow::ownedRequests),
          Column.rows("placements", PLACEMENT_COLUMNS, row -> row.pin().placements().entrySet()));

  private static final Column<PinRow> EVENTS =
      Column.rows(
          "events",
          List.<Column<PinEvent>>of(
              Column.of("at", Column.Type.TIME, PinEvent::at),
              Column.of(
                  "kind", Column.Type.TEXT, event -> event.kind().name().toLowerCase(Locale.ROOT)),
              Column.of("owner_id", Column.Type.INT, PinEvent::owner),
              Column.of("peer", Column.Type.TEXT, PinEvent::peer),
              Column.of("details", Column.Type.TEXT, event -> EventDetails.of(event).text())),
          PinRow::events);

  private static final int PART_BYTES = 200;

  @Override
  public int weight() {
    long weight = PART_BYTES * (1L + requests.size() + pin.placements().size() + events.size());
    for (PinRequest request : requests) {
      weight += request.spec().heapBytes();
    }
    if (requests.size() != 1) {
      weight += pin.spec().heapBytes();
    }
    return Math.clamp(weight, 0, Integer.MAX_VALUE);
  }

  @Override
  public void members(JsonGenerator json) throws IOException {
    for (Column<PinRow> column : COLUMNS) {
      column.writer().write(this, json);
    }
  }

  /// Writes the `events` field.
  public void writeEvents(JsonGenerator json) throws IOException {
    EVENTS.writer().write(this, json);
  }

  private List<Owned> ownedRequests() {
    return requests.stream().map(each -> new Owned(owners.apply(each.owner()), each)).toList();
  }
}
