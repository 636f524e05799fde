package dev.pinfold.pins.space;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The conditions for every garbage collection, scheduled or requested. They are registry records,
/// so they apply on all servers and across restarts.
public record CollectionGate(Registry registry) {
  public static final String PAUSED =
      "garbage collection is paused; resume it with \"pinfold peer gc --resume\"";

  private static final String UNCHECKED =
      "the peer's agent does not check its pins before a garbage collection; upgrade the agent";

  private static final String PAUSE_KEY = "gc-paused";
  private static final String UNCHECKED_KEY = "gc-unchecked ";

  /// Pauses collection. A repeated call keeps the first time.
  public void pause(Instant now) {
    byte[] record =
        RecordJson.write(JsonNodeFactory.instance.objectNode().put("at", now.toEpochMilli()));
    RecordKind.SERVER.update(registry, PAUSE_KEY, stored -> stored == null ? record : stored);
  }

  public void resume() {
    RecordKind.SERVER.remove(registry, PAUSE_KEY);
  }

  /// Returns null unless collection is paused.
  public @Nullable Instant pausedSince() {
    byte[] record = RecordKind.SERVER.get(registry, PAUSE_KEY);
    return record == null
        ? null
        : Instant.ofEpochMilli(RecordJson.read(record).path("at").asLong());
  }

  /// Records whether a peer's agent checks its daemon before it deletes blocks.
  public void report(String peer, boolean checks) {
    if (checks != isUnchecked(peer)) {
      return;
    }
    if (checks) {
      RecordKind.SERVER.remove(registry, UNCHECKED_KEY + peer);
    } else {
      RecordKind.SERVER.put(
          registry, UNCHECKED_KEY + peer, RecordJson.write(JsonNodeFactory.instance.objectNode()));
    }
  }

  /// Returns whether a peer's agent would delete blocks without a check.
  public boolean isUnchecked(String peer) {
    return RecordKind.SERVER.get(registry, UNCHECKED_KEY + peer) != null;
  }

  /// Returns why a peer may not collect, or null if it may.
  public @Nullable String refusal(String peer) {
    if (pausedSince() != null) {
      return PAUSED;
    }
    return isUnchecked(peer) ? UNCHECKED : null;
  }
}
