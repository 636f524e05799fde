package dev.pinfold.pins.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.pins.records.RecordJson;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The stored settings and progress of the last rebalance.
///
/// @param run changes with each command of the operator
/// @param reason explains the state; may be empty
/// @param bytesPerSecond the rate limit; 0 for none
/// @param movedBytes the size of the moves that have finished
/// @param remainingBytes an estimate, which includes the moves in flight
public record Rebalance(
    String run,
    State state,
    String reason,
    long bytesPerSecond,
    boolean continuous,
    Instant started,
    long movedPins,
    long movedBytes,
    long remainingBytes) {

  private static final Rebalance NONE =
      new Rebalance("", State.IDLE, "", 0, false, Instant.EPOCH, 0, 0, 0);

  /// The states. Their words are stored.
  public enum State {
    IDLE,
    RUNNING,
    PAUSED,
    /// No allowed move helps. A continuous rebalance resumes when one does.
    DONE,
    STOPPED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  boolean isActive() {
    return state == State.RUNNING || state == State.PAUSED;
  }

  /// Applies a command of the operator.
  Rebalance commanded(State next, long rate, boolean repeat) {
    return new Rebalance(
        UUID.randomUUID().toString(),
        next,
        "",
        rate,
        repeat,
        started,
        movedPins,
        movedBytes,
        next == State.RUNNING ? remainingBytes : 0);
  }

  static Rebalance startedAt(Instant now, long remainingBytes) {
    return new Rebalance("", State.IDLE, "", 0, false, now, 0, 0, remainingBytes);
  }

  Rebalance advanced(State next, String why, long pins, long bytes, long remaining) {
    return new Rebalance(
        run,
        next,
        why,
        bytesPerSecond,
        continuous,
        started,
        movedPins + pins,
        movedBytes + bytes,
        remaining);
  }

  byte[] encode() {
    return RecordJson.write(
        JsonNodeFactory.instance
            .objectNode()
            .put("run", run)
            .put("state", state.word())
            .put("reason", reason)
            .put("bytes_per_second", bytesPerSecond)
            .put("continuous", continuous)
            .put("started", started.toEpochMilli())
            .put("moved_pins", movedPins)
            .put("moved_bytes", movedBytes)
            .put("remaining_bytes", remainingBytes));
  }

  static Rebalance decode(byte @Nullable [] stored) {
    if (stored == null) {
      return NONE;
    }
    JsonNode json = RecordJson.read(stored);
    return new Rebalance(
        json.path("run").asText(),
        State.valueOf(json.path("state").asText().toUpperCase(Locale.ROOT)),
        json.path("reason").asText(),
        json.path("bytes_per_second").asLong(),
        json.path("continuous").asBoolean(),
        Instant.ofEpochMilli(json.path("started").asLong()),
        json.path("moved_pins").asLong(),
        json.path("moved_bytes").asLong(),
        json.path("remaining_bytes").asLong());
  }
}
