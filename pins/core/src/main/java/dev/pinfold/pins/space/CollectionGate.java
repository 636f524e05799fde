package dev.pinfold.pins.space;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.Marker;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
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

  private record Pause(Instant at) {}

  private static final RecordTable<Pause> PAUSE = RecordTable.of(RecordKind.SERVER, Pause.class);
  private static final RecordTable<Marker> MARKS = RecordTable.of(RecordKind.SERVER, Marker.class);

  /// Pauses collection. A repeated call keeps the first time.
  public void pause(Instant now) {
    PAUSE.putIfAbsent(registry, PAUSE_KEY, new Pause(now));
  }

  public void resume() {
    PAUSE.remove(registry, PAUSE_KEY);
  }

  /// Returns null unless collection is paused.
  public @Nullable Instant pausedSince() {
    Pause pause = PAUSE.get(registry, PAUSE_KEY);
    return pause == null ? null : pause.at;
  }

  /// Records whether a peer's agent checks its daemon before it deletes blocks.
  public void report(String peer, boolean checks) {
    if (checks != isUnchecked(peer)) {
      return;
    }
    if (checks) {
      MARKS.remove(registry, UNCHECKED_KEY + peer);
    } else {
      MARKS.put(registry, UNCHECKED_KEY + peer, new Marker());
    }
  }

  /// Returns whether a peer's agent would delete blocks without a check.
  public boolean isUnchecked(String peer) {
    return MARKS.get(registry, UNCHECKED_KEY + peer) != null;
  }

  /// Returns why a peer may not collect, or null if it may.
  public @Nullable String refusal(String peer) {
    if (pausedSince() != null) {
      return PAUSED;
    }
    return isUnchecked(peer) ? UNCHECKED : null;
  }
}
