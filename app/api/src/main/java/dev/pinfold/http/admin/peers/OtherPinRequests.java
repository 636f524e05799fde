package dev.pinfold.http.admin.peers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Passes an operator's request on a daemon's other pins to its agent, and the result back. Each
/// peer
/// has at most one, in a registry record, because the agent may use another server.
public record OtherPinRequests(Registry registry, Clock clock) {
  static final Duration TIMEOUT = Duration.ofMinutes(15);

  /// Stores a request. Returns its ID, or null if the peer has another request.
  @Nullable String open(String peer, String after, List<String> remove) {
    String id = UUID.randomUUID().toString();
    ObjectNode request =
        JsonNodeFactory.instance
            .objectNode()
            .put("id", id)
            .put("at", clock.millis())
            .put("after", after);
    remove.forEach(request.putArray("remove")::add);
    byte[] stored =
        RecordKind.OTHER_PINS.update(
            registry, peer, old -> current(old) == null ? RecordJson.write(request) : old);
    return find(stored, id) == null ? null : id;
  }

  /// Writes the field of a heartbeat response, if the peer has an unanswered request.
  void print(String peer, JsonWriter json) {
    ObjectNode request = current(RecordKind.OTHER_PINS.get(registry, peer));
    if (request != null && !request.has("result")) {
      json.beginObject("other_pins")
          .text("id", request.path("id").asText())
          .text("after", request.path("after").asText())
          .texts("remove", request.path("remove").valueStream().map(JsonNode::asText).toList())
          .endObject();
    }
  }

  /// Stores a result, unless its request has ended.
  void answer(String peer, String id, ObjectNode result) {
    RecordKind.OTHER_PINS.update(
        registry,
        peer,
        old -> {
          ObjectNode request = find(old, id);
          return request == null ? old : RecordJson.write(request.set("result", result));
        });
  }

  /// Returns a request, whose field `result` appears with the answer; null once it has expired.
  @Nullable ObjectNode find(String peer, String id) {
    return find(RecordKind.OTHER_PINS.get(registry, peer), id);
  }

  void close(String peer, String id) {
    RecordKind.OTHER_PINS.update(
        registry, peer, old -> current(old) == null || find(old, id) != null ? null : old);
  }

  private @Nullable ObjectNode find(byte @Nullable [] record, String id) {
    ObjectNode request = current(record);
    return request != null && request.path("id").asText().equals(id) ? request : null;
  }

  private @Nullable ObjectNode current(byte @Nullable [] record) {
    ObjectNode request = record == null ? null : RecordJson.read(record);
    return request != null
            && Math.abs(clock.millis() - request.path("at").asLong()) < TIMEOUT.toMillis()
        ? request
        : null;
  }
}
