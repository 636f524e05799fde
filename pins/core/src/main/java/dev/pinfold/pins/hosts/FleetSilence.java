package dev.pinfold.pins.hosts;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.time.Instant;

/// Remembers across a restart that all agents had stopped before the server did. Their heartbeats
/// alone cannot show that, so the next server would assign pins to them. Thread-safe.
public final class FleetSilence {

  private record Mark(Instant lastHeartbeat) {}

  private static final RecordTable<Mark> MARKS = RecordTable.of(RecordKind.SERVER, Mark.class);
  private static final String ID = "fleet-silent";

  private final Registry registry;
  private final Instant inherited;
  private Instant recorded = Instant.EPOCH;

  /// @param lastStored the time of the newest stored heartbeat
  /// @param lag by how much a peer's stored heartbeat can precede its last one
  public FleetSilence(Registry registry, Instant lastStored, Duration lag) {
    this.registry = registry;
    Instant marked = MARKS.getOrDefault(registry, ID).lastHeartbeat();
    // Any later heartbeat ends the silence, even if the clock has been set back since.
    boolean lasts = !marked.isBefore(lastStored) && !marked.isAfter(lastStored.plus(lag));
    this.inherited = lasts ? marked : Instant.MIN;
  }

  /// Returns whether an earlier server found the peer unresponsive after this heartbeat.
  public boolean followed(Instant heartbeat) {
    return !heartbeat.isAfter(inherited);
  }

  /// Records that no peer is alive.
  public synchronized void record(Instant lastHeartbeat) {
    if (!lastHeartbeat.equals(recorded)) {
      MARKS.put(registry, ID, new Mark(lastHeartbeat));
      recorded = lastHeartbeat;
    }
  }
}
