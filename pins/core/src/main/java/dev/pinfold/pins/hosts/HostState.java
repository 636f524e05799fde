package dev.pinfold.pins.hosts;

import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Confirmations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// Tracks whether a peer has confirmed its replicas. It is stored in the `PeerRecord`.
///
/// @param generation see [HostReport.Progress]
/// @param since the end of the last outage or restart; it identifies the confirmation that is due
/// @param counted false from an outage until the agent has confirmed its replicas
/// @param confirmed since when the peer's replicas can justify a release; null if they cannot
/// @param synced all replicas that were acknowledged before this time are on disk
public record HostState(
    String session,
    long generation,
    Daemon daemon,
    Instant since,
    boolean counted,
    @Nullable Instant confirmed,
    Instant synced) {

  /// The generation of a peer without a heartbeat in the current protocol. Stored records of older
  /// agents have it too.
  public static final long NO_GENERATION = -1;

  /// The time within which an operating system is assumed to write data to disk without a sync.
  public static final Duration WRITEBACK = Duration.ofMinutes(2);

  /// A peer whose sync stalls for longer loses its confirmation, so that no unpin waits for it.
  private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(10);

  /// The last daemon that the agent has reached.
  ///
  /// @param claimed when the peer first reported this id
  /// @param shared whether another live peer has an earlier claim
  public record Daemon(String id, String version, Instant claimed, boolean shared) {

    public Daemon next(PeerView peer, HostReport report) {
      if (peer.ipfsId().isEmpty()) {
        return new Daemon(id, version, claimed, false);
      }
      Instant first =
          peer.ipfsId().equals(id) ? claimed : peer.seen().truncatedTo(ChronoUnit.MILLIS);
      return new Daemon(peer.ipfsId(), report.daemonVersion(), first, false);
    }

    public Daemon asShared() {
      return new Daemon(id, version, claimed, true);
    }
  }

  /// Returns the state of a peer before its first heartbeat.
  static HostState joining(Instant now) {
    Instant time = now.truncatedTo(ChronoUnit.MILLIS);
    // A removed peer can rejoin while it still has placements, whose blocks may be unsynced.
    return new HostState(
        "",
        NO_GENERATION,
        new Daemon("", "", time, false),
        time,
        true,
        null,
        time.minus(WRITEBACK));
  }

  /// Returns the state after a heartbeat.
  ///
  /// @param peer the peer as of this heartbeat
  /// @param current the daemon as of this heartbeat
  /// @param interrupted whether the peer was unavailable before this heartbeat
  /// @param silence the time without heartbeats after which a peer is unavailable
  public HostState next(
      PeerView peer, HostReport report, Daemon current, boolean interrupted, Duration silence) {
    Instant now = peer.seen().truncatedTo(ChronoUnit.MILLIS);
    if (!peer.error().isEmpty()) {
      return new HostState(
          report.session(), report.generation(), current, since, false, null, synced);
    }
    boolean outage = interrupted || (!daemon.id().isEmpty() && !daemon.id().equals(current.id()));
    boolean restart =
        outage
            || !session.equals(report.session())
            || generation != report.generation()
            || since.isAfter(now.plus(Placement.AHEAD_MAX));
    HostReport.Progress progress = report.confirmation();
    boolean complete = !restart && progress.id() == since.toEpochMilli();
    Instant onDisk = synced;
    // A time from before the clock was set back says nothing about the replicas since then.
    if (complete
        && progress.syncedMillis() > 0
        && progress.syncedMillis() <= now.plus(Placement.AHEAD_MAX).toEpochMilli()) {
      onDisk = Instant.ofEpochMilli(Math.min(progress.syncedMillis(), now.toEpochMilli()));
    }
    Instant usable = null;
    if (complete && onDisk.plus(SYNC_TIMEOUT).plus(silence).isAfter(now)) {
      usable = restart || confirmed == null ? now : confirmed;
    }
    return new HostState(
        report.session(),
        report.generation(),
        current,
        restart ? now : since,
        complete || (counted && !outage),
        usable,
        onDisk);
  }

  /// Returns a state in which the agent has to confirm and sync again, because the store was
  /// restored or the server's clock was set back.
  public HostState unconfirmed(Instant now) {

    Instant time = now.truncatedTo(ChronoUnit.MILLIS);
    Instant onDisk = synced.isAfter(time) ? time.minus(WRITEBACK) : synced;
    return new HostState(session, generation, daemon, time, counted, null, onDisk);
  }

  /// Returns whether the states differ at most in [#synced], which need not be stored at once.
  public boolean isEquivalent(HostState other) {
    return other.equals(
        new HostState(session, generation, daemon, since, counted, confirmed, other.synced));
  }

  /// Returns the state as the placement rules see it.
  ///
  /// @param heard false if the peer is only presumed to be alive, because the server has just
  ///     started. No unpin relies on such a peer
  public Confirmations.Host snapshot(boolean heard) {
    return new Confirmations.Host(counted, confirmed != null, since, heard ? synced : Instant.MIN);
  }

  /// Returns whether the agent must hash a placement's blocks before it confirms or acknowledges
  /// it. Kubo pins local blocks without hashing them, and a power failure can leave them empty.
  ///
  /// @param leftovers whether the daemon may have damaged blocks that belong to no placement
  public boolean needsCheck(Pin pin, Placement placement, boolean leftovers) {
    return switch (placement.status()) {
      case PINNED -> confirmed == null && !placement.observed().isBefore(synced);
      case QUEUED, PINNING, FAILED ->
          placement.attempts() > 0
              || !placement.error().isEmpty()
              || leftovers
              || isLaterCopy(pin, placement);
      case UNPIN_QUEUED, UNPINNING, UNPIN_FAILED -> false;
    };
  }

  /// Returns whether a placement may replace another replica.
  private static boolean isLaterCopy(Pin pin, Placement placement) {
    if (pin.replicationMax() < 0 && Tier.hottest(pin) == null) {
      return false;
    }
    return (pin.replicationMax() >= 0 && pin.allocations().size() > pin.replicationMax())
        || pin.placements().values().stream()
            .anyMatch(
                other ->
                    other.status() == PlacementStatus.PINNED
                        && other.observed().isBefore(placement.assigned()));
  }
}
