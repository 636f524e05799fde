package dev.pinfold.pins.work;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Passes an operator's request on a daemon's other pins to its agent, and the result back. Each
/// peer has at most one, in a registry record, because the agent may use another server.
public record OtherPinRequests(Registry registry, Clock clock) {
  public static final Duration TIMEOUT = Duration.ofMinutes(15);

  /// A request to list the pins after a CID, or to remove pins if `remove` is not empty.
  ///
  /// @param result null until the agent has responded
  public record Request(String id, String after, List<String> remove, @Nullable Result result) {}

  /// The agent's response.
  ///
  /// @param pins the mode of each listed pin
  /// @param kept the reason for each pin that was not removed
  /// @param error empty after a success
  public record Result(
      SortedMap<String, String> pins, boolean more, Map<String, String> kept, String error) {}

  /// Stores a request. Returns its ID, or null if the peer has another request.
  public @Nullable String open(String peer, String after, List<String> remove) {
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

  /// Returns a peer's request, or null if it has none or the request has expired.
  public @Nullable Request get(String peer) {
    ObjectNode request = current(RecordKind.OTHER_PINS.get(registry, peer));
    if (request == null) {
      return null;
    }
    JsonNode result = request.path("result");
    return new Request(
        request.path("id").asText(),
        request.path("after").asText(),
        request.path("remove").valueStream().map(JsonNode::asText).toList(),
        result.isMissingNode()
            ? null
            : new Result(
                texts(result.path("pins")),
                result.path("more").asBoolean(),
                texts(result.path("kept")),
                result.path("error").asText()));
  }

  private static SortedMap<String, String> texts(JsonNode object) {
    SortedMap<String, String> texts = new TreeMap<>();
    object.properties().forEach(field -> texts.put(field.getKey(), field.getValue().asText()));
    return texts;
  }

  /// Stores a result, unless its request has ended.
  public void answer(String peer, String id, Result result) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("more", result.more())
            .put("error", result.error());
    result.pins().forEach(json.putObject("pins")::put);
    result.kept().forEach(json.putObject("kept")::put);
    RecordKind.OTHER_PINS.update(
        registry,
        peer,
        old -> {
          ObjectNode request = find(old, id);
          return request == null ? old : RecordJson.write(request.set("result", json));
        });
  }

  public void close(String peer, String id) {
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
