package dev.pinfold.feeds;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.PinEvent;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;

/// A pin with its requests and placements. Its members are a format:
/// docs/reference/feed-formats.md.
///
/// @param key the CID
/// @param requests in the order of their ids; their versions mean nothing
/// @param events for sinks that ask for them; they are not among its members
/// @param owners names by numbers
public record PinRow(
    String key,
    Pin pin,
    List<PinRequest> requests,
    List<PinEvent> events,
    IntFunction<String> owners)
    implements Row {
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
    json.writeStringField("cid", key);
    json.writeStringField("status", pin.status().word());
    json.writeNumberField("size", pin.size());
    json.writeNumberField("replication_min", pin.replicationMin());
    json.writeNumberField("replication_max", pin.replicationMax());
    RowJson.time("updated", pin.updated(), json);
    json.writeArrayFieldStart("requests");
    for (PinRequest request : requests) {
      write(request, json);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("placements");
    for (Map.Entry<String, Placement> placed : pin.placements().entrySet()) {
      json.writeStartObject();
      json.writeStringField("peer", placed.getKey());
      json.writeStringField("status", placed.getValue().status().word());
      json.writeNumberField("attempts", placed.getValue().attempts());
      json.writeStringField("error", placed.getValue().error());
      RowJson.time("since", placed.getValue().observed(), json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /// Writes the member `events`.
  public void writeEvents(JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("events");
    for (PinEvent event : events) {
      json.writeStartObject();
      RowJson.time("at", event.at(), json);
      json.writeStringField("kind", event.kind().name().toLowerCase(Locale.ROOT));
      json.writeNumberField("owner_id", event.owner());
      json.writeStringField("peer", event.peer());
      json.writeStringField("details", event.details());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void write(PinRequest request, JsonGenerator json) throws IOException {
    PinSpec spec = request.spec();
    json.writeStartObject();
    json.writeStringField("id", request.id().toString());
    json.writeStringField("owner", owners.apply(request.owner()));
    json.writeNumberField("owner_id", request.owner());
    json.writeStringField("name", spec.name());
    json.writeStringField("priority", spec.priority().word());
    RowJson.time("created", request.created(), json);
    RowJson.time("expires", spec.expireAt(), json);
    json.writeArrayFieldStart("tags");
    for (String tag : spec.tags()) {
      json.writeString(tag);
    }
    json.writeEndArray();
    // Pairs, so that owners cannot add fields to an index.
    json.writeArrayFieldStart("metadata");
    for (Map.Entry<String, String> entry : spec.metadata().entrySet()) {
      json.writeStartObject();
      json.writeStringField("key", entry.getKey());
      json.writeStringField("value", entry.getValue());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
