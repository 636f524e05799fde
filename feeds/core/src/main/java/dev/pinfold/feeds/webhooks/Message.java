package dev.pinfold.feeds.webhooks;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.feeds.RowJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An event for one webhook, with the state of its delivery. Times are in Unix milliseconds.
///
/// @param id the value of `webhook-id`, which is the same in every attempt
/// @param at the time of the event
/// @param body the JSON payload
/// @param due the time of the next attempt, if the message is pending
/// @param last the most recent attempt, or null
/// @param replays how often the message was queued again
public record Message(
    String id,
    String type,
    long at,
    String body,
    State state,
    int attempts,
    long due,
    @Nullable Attempt last,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int replays) {

  /// The states of a delivery. A message has failed when all its attempts have.
  public enum State {
    PENDING,
    DELIVERED,
    FAILED;

    /// Returns the name in the API and in stored data.
    @JsonValue
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The result of one request.
  ///
  /// @param status the HTTP status, or 0 if there was no response
  /// @param error null on success
  public record Attempt(long at, int status, @Nullable String error) {}

  /// Derives an id from a string that identifies an event, so that the event gets the same id if it
  /// is collected again after a crash.
  private static String idOf(Webhook webhook, EventType type, String event) {
    String name = webhook.id() + " " + type.word() + " " + event;
    UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    return "msg_" + hash.toString().replace("-", "");
  }

  /// Creates a pending message.
  ///
  /// @param data writes the fields of `data`, except for `owner`
  static Message of(Webhook to, EventType type, String event, long at, RowJson.Writing data) {
    byte[] body =
        RowJson.bytes(json -> {
          json.writeStartObject();
          json.writeStringField("type", type.word());
          json.writeStringField("timestamp", Instant.ofEpochMilli(at).toString());
          json.writeObjectFieldStart("data");
          json.writeStringField("owner", to.ownerName());
          data.to(json);
          json.writeEndObject();
          json.writeEndObject();
        });
    String text = new String(body, StandardCharsets.UTF_8);
    return new Message(idOf(to, type, event), type.word(), at, text, State.PENDING, 0, 0, null, 0);
  }

  /// Creates the notice that events were lost.
  static Message missed(Webhook to, String event, long at, String reason) {
    return of(
        to, EventType.EVENTS_MISSED, event, at, json -> json.writeStringField("reason", reason));
  }

  Message after(Attempt attempt, State next, long nextDue) {
    return new Message(id, type, at, body, next, attempts + 1, nextDue, attempt, replays);
  }

  /// Returns this message at the start of the retry schedule.
  Message restart() {
    return new Message(id, type, at, body, State.PENDING, 0, 0, last, replays + 1);
  }
}
