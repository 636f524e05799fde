package dev.pinfold.contentbackup.archive;

import dev.pinfold.pins.background.Lease;
import dev.pinfold.pins.clock.ConfirmedClock;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.service.Services;
import java.time.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Selects the one server of a store that schedules the maintenance of the archive, and measures
/// the time for retention. A starting server takes the lease at once, so that a failover does not
/// wait.
///
/// Not thread-safe.
final class MaintenanceLease {

  private static final long TERM_MILLIS = 30_000;

  private static final RecordTable<Stored> TABLE =
      RecordTable.of(RecordKind.CONTENT_ARCHIVE, Stored.class);

  private final ArchiveState state;
  private final Lease<Stored> lease;
  private final Clock clock;
  private final ConfirmedClock confirmed;

  /// The time for which the store keeps the events of a removed pin.
  private final Duration historyKept;

  private boolean held;
  private long retentionTime;

  /// The clock's time when the retention time was last advanced.
  private long advanced;

  /// The record of the lease.
  record Stored(String server, long renewed, long retentionTime, long advanced)
      implements Lease.Held {
    @Override
    public String holder() {
      return server;
    }
  }

  /// @param self an id of this process
  MaintenanceLease(ArchiveState state, Services services, String self) {
    this.state = state;
    this.clock = services.clock();
    this.confirmed = services.confirmedClock();
    this.lease =
        new Lease<>(
                Lease.slot(TABLE, services.registry(), "lease"),
                self,
                this::renew,
                clock,
                Duration.ofMillis(TERM_MILLIS))
            .preempt();
    this.historyKept = services.settings().operationsKept();
  }

  /// Renews or acquires the lease. A new holder continues the stored retention time.
  Lease.Claim acquire() {
    Lease.Claim claim = lease.claim();
    held = claim != Lease.Claim.DENIED;
    Stored stored = lease.last();
    if (claim != Lease.Claim.KEPT && stored != null) {
      retentionTime = stored.retentionTime();
      advanced = stored.advanced();
    }
    return claim;
  }

  private Stored renew(String holder, @Nullable Stored stored) {
    if (stored == null) {
      return new Stored(holder, clock.millis(), 0, 0);
    }
    return stored.holder().equals(holder) && stored.retentionTime() <= retentionTime
        ? new Stored(holder, clock.millis(), retentionTime, advanced)
        : new Stored(holder, clock.millis(), stored.retentionTime(), stored.advanced());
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

  /// Returns the retention time for a review. Only the holder of the lease advances it.
  long advancedTime() {
    if (held) {
      advance(true);
    }
    return retentionTime;
  }

  /// Returns the milliseconds for which servers of this store have been running with permission to
  /// delete.
  long retentionTime() {
    return retentionTime;
  }
}
