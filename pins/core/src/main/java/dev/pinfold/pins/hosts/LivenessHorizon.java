package dev.pinfold.pins.hosts;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The time up to which a server would know of a peer's heartbeats. A peer's silence counts only
/// until then, so that an outage of the store, a stall or a clock jump counts against no peer.
///
/// The horizon advances with the periodic reads of the heartbeats. It lags by one read, because a
/// heartbeat that a pause of the store has delayed can be stored after the next read.
///
/// Thread-safe.
public final class LivenessHorizon {

  private final Duration silence;

  /// Reads are half a heartbeat interval apart. A live peer's stored heartbeat is up to 2.1
  /// intervals old, so the horizon is at most 0.75 intervals after the last read.
  private final Duration lead;

  private volatile Instant horizon = Instant.MAX;
  private volatile boolean failed;
  private @Nullable Instant lastRead;
  private Instant heldUntil = Instant.MIN;

  public LivenessHorizon(Duration heartbeat) {
    this.silence = heartbeat.multipliedBy(3);
    this.lead = heartbeat.plus(heartbeat.dividedBy(4));
  }

  /// Returns the earlier of a time and the horizon.
  public Instant limit(Instant now) {
    Instant end = horizon;
    return now.isAfter(end) ? end : now;
  }

  /// Records that the store has failed to read or write a heartbeat.
  public void storeFailed() {
    failed = true;
  }

  /// Records a successful read. After an interruption, the horizon stays until every live peer has
  /// had time to send a heartbeat.
  ///
  /// @return whether the read ends an interruption
  public synchronized boolean advance(Instant start, Instant end) {
    Instant previous = lastRead == null || lastRead.isAfter(start) ? start : lastRead;
    boolean interrupted = failed || previous.plus(silence).isBefore(end);
    failed = false;
    lastRead = start;
    // A later deadline is from a clock that has been set back.
    if (interrupted || heldUntil.isAfter(end.plus(silence))) {
      heldUntil = end.plus(silence);
    }
    if (!end.isBefore(heldUntil)) {
      horizon = previous.plus(lead);
    }
    return interrupted;
  }
}
