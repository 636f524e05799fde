package dev.pinfold.contentbackup.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.service.Services;
import java.time.Clock;
import java.time.Duration;

/// Selects the one server of a store that maintains the archive, and measures the time for
/// retention. A starting server takes the lease at once, so that a failover does not wait.
///
/// Not thread-safe.
final class MaintenanceLease {

  private static final String ID = "lease";
  private static final long TERM_MILLIS = 30_000;

  private final ArchiveState state;
  private final Clock clock;
  private final ConfirmedClock confirmed;
  private final String self;

  /// The time for which the store keeps the events of a removed pin.
  private final Duration historyKept;

  private boolean started;
  private boolean held;
  private long retentionTime;

  /// The clock's time when the retention time was last advanced.
  private long advanced;

  /// The last lease record that was read, and the time at which it was first seen.
  private JsonNode seen = JsonNodeFactory.instance.objectNode();
  private long seenAt;

  /// The relation of this server to the lease.
  enum Tenancy {
    NONE,
    ACQUIRED,
    KEPT
  }

  /// @param self an id of this process
  MaintenanceLease(ArchiveState state, Services services, String self) {
    this.state = state;
    this.clock = services.clock();
    this.confirmed = services.confirmedClock();
    this.self = self;
    this.historyKept = services.settings().operationsKept();
  }

  /// Renews the lease, or acquires it if it has not changed for a whole term.
  Tenancy acquire() {
    long now = clock.millis();
    observe(state.read(ID), now);
    boolean wasHeld = held && isOwn();
    held = wasHeld;
    if (!wasHeld) {
      retentionTime = seen.path("retention_time").asLong();
      advanced = seen.path("advanced").asLong();
    }
    if (!started
        || seen.isEmpty()
        || Math.abs(now - seenAt) >= (isOwn() ? TERM_MILLIS / 3 : TERM_MILLIS)) {
      observe(
          state.edit(
              ID,
              json -> {
                if (json.equals(seen)) {
                  json.put("server", self)
                      .put("renewed", now)
                      .put("retention_time", retentionTime)
                      .put("advanced", advanced);
                }
              }),
          now);
    }
    started = true;
    held = isOwn();
    if (!held) {
      return Tenancy.NONE;
    }
    return wasHeld ? Tenancy.KEPT : Tenancy.ACQUIRED;
  }

  private void observe(JsonNode stored, long now) {
    if (!stored.equals(seen)) {
      seen = stored;
      seenAt = now;
    }
  }

  private boolean isOwn() {
    return seen.path("server").asText().equals(self);
  }

  /// Adds the time since the last call to the retention time, unless it is a pause or the clock is
  /// unconfirmed.
  ///
  /// @param continuous false for this holder's first call, which would compare two servers' clocks
  void advance(boolean continuous) {
    long now = clock.millis();
    long elapsed = now - advanced;
    if (continuous && elapsed >= 0 && elapsed < TERM_MILLIS) {
      retentionTime += confirmed.isConfirmed() ? elapsed : 0;
    } else if (elapsed > historyKept.toMillis() / 2) {
      // A CID may have been pinned and unpinned meanwhile without a remaining event.
      state.changeProgress(progress -> progress.retentionFloor = retentionTime);
    }
    advanced = now;
  }

  /// Returns the milliseconds for which servers of this store have been running with permission to
  /// delete.
  long retentionTime() {
    return retentionTime;
  }
}
