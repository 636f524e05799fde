package dev.pinfold.pins.hosts;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Stores the [PeerMode] of each peer. The records are separate from the peers' own, which every
/// server overwrites after a heartbeat.
///
/// Thread-safe.
public final class PeerModes {

  /// The stored setting of one peer.
  ///
  /// @param base the mode outside maintenance
  /// @param since when `base` was set
  /// @param until the deadline of the last maintenance, or the epoch
  /// @param replicas the number of the peer's replicas at `since`
  /// @param writtenOff the [HostState#since] before an outage that must not suspend reallocation
  public record Setting(
      @JsonProperty("mode") PeerMode base,
      Instant since,
      @JsonProperty("maintenance_until") Instant until,
      long replicas,
      Instant writtenOff) {

    public static final Setting ACTIVE =
        new Setting(PeerMode.ACTIVE, Instant.EPOCH, Instant.EPOCH, 0, Instant.EPOCH);

    public Setting withBase(PeerMode mode, Instant now, long held) {
      return mode == base ? this : new Setting(mode, now, until, held, writtenOff);
    }

    public Setting withDeadline(Instant deadline) {
      return new Setting(base, since, deadline, replicas, writtenOff);
    }

    public Setting withWrittenOff(Instant mark) {
      return new Setting(base, since, until, replicas, mark);
    }

    /// Returns the effective mode. Maintenance does not interrupt a drain.
    public PeerMode at(Instant now) {
      return base == PeerMode.DRAINING || now.isAfter(until) || until.equals(Instant.EPOCH)
          ? base
          : PeerMode.MAINTENANCE;
    }
  }

  private static final RecordTable<Setting> SETTINGS =
      RecordTable.of(RecordKind.PEER_MODES, Setting.class).withDefault(Setting.ACTIVE);

  private final Registry registry;
  private volatile Map<String, Setting> settings = Map.of();

  public PeerModes(Registry registry) {
    this.registry = registry;
    refresh();
  }

  /// Reads the changes of other servers.
  public synchronized void refresh() {
    Map<String, Setting> stored = new HashMap<>();
    SETTINGS.forEach(registry, stored::put);
    settings = stored;
  }

  public Setting of(String peer) {
    return settings.getOrDefault(peer, Setting.ACTIVE);
  }

  /// Changes a peer's setting atomically.
  public void update(String peer, UnaryOperator<Setting> change) {
    SETTINGS.edit(registry, peer, change);
    refresh();
  }
}
