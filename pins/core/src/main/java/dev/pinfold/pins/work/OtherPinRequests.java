package dev.pinfold.pins.work;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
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

  /// @param at when the request was made
  private record Stored(Instant at, @JsonUnwrapped Request request) {}

  private static final RecordTable<Stored> TABLE =
      RecordTable.of(RecordKind.OTHER_PINS, Stored.class);

  /// Stores a request. Returns its ID, or null if the peer has another request.
  public @Nullable String open(String peer, String after, List<String> remove) {
    String id = UUID.randomUUID().toString();
    Stored request = new Stored(clock.instant(), new Request(id, after, remove, null));
    return has(TABLE.update(registry, peer, old -> current(old) == null ? request : old), id)
        ? id
        : null;
  }

  /// Returns a peer's request, or null if it has none or the request has expired.
  public @Nullable Request get(String peer) {
    return current(TABLE.get(registry, peer));
  }

  /// Stores a result, unless its request has ended.
  public void answer(String peer, String id, Result result) {
    TABLE.update(
        registry,
        peer,
        old ->
            old != null && has(old, id)
                ? new Stored(old.at, new Request(id, old.request.after, old.request.remove, result))
                : old);
  }

  public void close(String peer, String id) {
    TABLE.replaceIf(registry, peer, old -> current(old) == null || has(old, id), null);
  }

  private boolean has(@Nullable Stored stored, String id) {
    Request request = current(stored);
    return request != null && request.id.equals(id);
  }

  private @Nullable Request current(@Nullable Stored stored) {
    return stored != null
            && Math.abs(clock.millis() - stored.at.toEpochMilli()) < TIMEOUT.toMillis()
        ? stored.request
        : null;
  }
}
