package dev.pinfold.feeds;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.pinfold.feeds.Column.Type;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Placement;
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
  /// A request with the name of its owner.
  public record Owned(String owner, PinRequest request) {}

  /// Metadata is a list of pairs so that owners cannot add fields to a search index.
  private static final List<Column<Map.Entry<String, String>>> METADATA =
      List.of(
          Column.of("key", Type.TEXT, Map.Entry::getKey),
          Column.of("value", Type.TEXT, Map.Entry::getValue));

  public static final List<Column<Owned>> REQUEST_COLUMNS =
      List.of(
          Column.of("id", Type.UUID, r -> r.request().id()),
          Column.of("owner", Type.TEXT, Owned::owner),
          Column.of("owner_id", Type.INT, r -> r.request().owner()),
          Column.of("name", Type.TEXT, r -> r.request().spec().name()),
          Column.of("priority", Type.TEXT, r -> r.request().spec().priority().word()),
          Column.of("created", Type.TIME, r -> r.request().created()),
          Column.of("expires", Type.NULLABLE_TIME, r -> r.request().spec().expireAt()),
          Column.of("tags", Type.TEXT_ARRAY, r -> r.request().spec().tags()),
          Column.rows("metadata", METADATA, r -> r.request().spec().metadata().entrySet()));

  public static final List<Column<Map.Entry<String, Placement>>> PLACEMENT_COLUMNS =
      List.of(
          Column.of("peer", Type.TEXT, Map.Entry::getKey),
          Column.of("status", Type.TEXT, p -> p.getValue().status().word()),
          Column.of("attempts", Type.INT, p -> p.getValue().attempts()),
          Column.of("error", Type.TEXT, p -> p.getValue().error()),
          Column.of("since", Type.TIME, p -> p.getValue().observed()));

  /// The columns of a pin. Every sink derives its schema from this list.
  public static final List<Column<PinRow>> COLUMNS =
      List.of(
          Column.of("cid", Type.TEXT, PinRow::key),
          Column.of("status", Type.ENUM, row -> row.pin().status().word()),
          Column.of("size", Type.LONG, row -> row.pin().size()),
          Column.of("replication_min", Type.INT, row -> row.pin().replicationMin()),
          Column.of("replication_max", Type.INT, row -> row.pin().replicationMax()),
          Column.of("updated", Type.TIME, row -> row.pin().updated()),
          Column.rows("requests", REQUEST_COLUMNS, PinRow::ownedRequests),
          Column.rows("placements", PLACEMENT_COLUMNS, row -> row.pin().placements().entrySet()));

  private static final Column<PinRow> EVENTS =
      Column.rows(
          "events",
          List.<Column<PinEvent>>of(
              Column.of("at", Type.TIME, PinEvent::at),
              Column.of("kind", Type.TEXT, event -> event.kind().name().toLowerCase(Locale.ROOT)),
              Column.of("owner_id", Type.INT, PinEvent::owner),
              Column.of("peer", Type.TEXT, PinEvent::peer),
              Column.of("details", Type.TEXT, PinEvent::details)),
          PinRow::events);

  private static final int PART_BYTES = 200;

  @Override
  public int weight() {
    long weight = PART_BYTES * (1L + requests.size() + pin.placements().size() + events.size());
    for (PinRequest request : requests) {
      weight += request.spec().textLength();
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
