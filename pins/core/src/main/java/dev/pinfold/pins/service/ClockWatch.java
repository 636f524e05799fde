package dev.pinfold.pins.service;

import dev.pinfold.model.Placement;
import dev.pinfold.pins.reconcile.SweepTriggers;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/// Detects clock jumps and process stalls, such as those of a suspended or migrated virtual
/// machine.
///
/// After a backward jump, work that was scheduled by the wrong clock becomes due immediately. A
/// forward jump or a stall is only logged, because [Peers] does not count it against a peer.
///
/// Not thread-safe. It must be called more often than peers send heartbeats.
public final class ClockWatch {

  private static final Logger LOG = System.getLogger(ClockWatch.class.getName());

  private final Peers peers;
  private final PeerWork work;
  private final SweepTriggers sweeps;
  private final Clock clock;
  private final Duration gap;
  private Instant last;

  public ClockWatch(
      Peers peers, PeerWork work, SweepTriggers sweeps, ServiceSettings settings, Clock clock) {
    this.peers = peers;
    this.work = work;
    this.sweeps = sweeps;
    this.clock = clock;
    this.gap = settings.heartbeat().multipliedBy(3);
    Instant now = clock.instant();
    // The clock may have changed while the server was stopped.
    Instant heard = peers.lastSeen();
    this.last = heard.isAfter(now) ? heard : now;
  }

  /// Looks at the clock.
  ///
  /// @return false: there is never more to do
  public boolean step() {
    Instant now = clock.instant();
    if (now.plus(Placement.AHEAD_MAX).isBefore(last)) {
      LOG.log(Logger.Level.WARNING, "the clock was set back from {0} to {1}", last, now);
      peers.clockSetBack();
      work.clockSetBack();
      sweeps.clockSetBack(now);
    } else if (last.plus(gap).isBefore(now)) {
      LOG.log(
          Logger.Level.WARNING,
          "the server stalled or the clock jumped from {0} to {1}",
          last,
          now);
    }
    last = now;
    return false;
  }
}
