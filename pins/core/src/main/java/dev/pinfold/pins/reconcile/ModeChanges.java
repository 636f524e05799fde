package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinIntent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.hosts.PeerModes;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Executes the operator's commands on peers, and reports the progress of drains. Every server can
/// do both. Thread-safe.
public final class ModeChanges {

  /// The states of a drain.
  public enum DrainState {
    COPYING,
    /// Every remaining pin has an obstacle. The drain resumes when one disappears.
    BLOCKED,
    SAFE;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The progress of a drain, in replicas.
  public record Drain(
      DrainState state, Instant started, long total, long left, List<Obstacle> obstacles) {}

  private final PinStore store;
  private final PendingUploads uploads;
  private final Fleet fleet;
  private final SweepQueue queue;
  private final Runnable wake;

  ModeChanges(
      PinStore store, PendingUploads uploads, Fleet fleet, SweepQueue queue, Runnable wake) {
    this.store = store;
    this.uploads = uploads;
    this.fleet = fleet;
    this.queue = queue;
    this.wake = wake;
  }

  /// Activates, cordons or drains a peer, and ends its maintenance. Repeating a drain checks its
  /// pins again.
  public void set(String peer, PeerMode mode) {
    if (mode == PeerMode.MAINTENANCE) {
      throw new IllegalArgumentException("maintenance requires a deadline");
    }
    SweepId drain = SweepId.ofDrain(peer);
    boolean cancelled = mode != PeerMode.DRAINING && queue.get(drain) != null;
    long held = held(peer);
    Instant now = fleet.now();
    fleet.changeMode(peer, old -> old.withBase(mode, now, held).withDeadline(Instant.EPOCH));

    if (mode == PeerMode.DRAINING || cancelled) {
      queue.begin(drain);
    }
    if (cancelled && fleet.state().confirmations().topology().hasDomains()) {
      // As after a join, any pin may now have a better spread.
      queue.beginTwice(SweepId.ALL);
    }
    wake.run();
  }

  /// Keeps a peer's replicas in place until a deadline. Its previous mode then applies again.
  public void maintain(String peer, Instant until) {
    fleet.changeMode(peer, old -> old.withDeadline(until));
  }

  /// Ends a suspension for the peers that are down now. Their next outage counts again.
  ///
  /// @return the number of those peers
  public int resumeRepairs() {
    fleet.refresh();
    FleetState state = fleet.state();
    for (FleetState.Member peer : state.members()) {
      if (state.suspended().contains(peer.id())) {
        fleet.changeMode(peer.id(), old -> old.withWrittenOff(peer.host().since()));
      }
    }
    wake.run();
    return state.suspended().size();
  }

  /// Returns the uploads whose only live copy is a temporary pin on one of these peers, up to a
  /// page
  /// for each peer.
  public List<Cid> unreplicatedUploads(List<String> peers) {
    FleetState state = fleet.state();
    return peers.stream()
        .flatMap(
            peer -> uploads.roots(peer, state, (pin, _) -> state.sources(pin).isEmpty()).stream())
        .distinct()
        .toList();
  }

  /// Returns the end of a peer's maintenance, or null if it has none.
  public @Nullable Instant deadline(String peer) {
    Instant until = fleet.setting(peer).until();
    return until.isAfter(fleet.now()) ? until : null;
  }

  /// Returns the progress of a peer's drain, or null if it is not draining.
  public @Nullable Drain drain(String peer) {
    return fleet.setting(peer).base() == PeerMode.DRAINING
        ? drain(peer, queue.get(SweepId.ofDrain(peer)), fleet.state())
        : null;
  }

  Drain drain(String peer, @Nullable SweepRecord record, FleetState now) {
    PeerModes.Setting setting = now.setting(peer);
    SweepRecord.Pass result = record == null ? null : record.result();

    DrainState state = DrainState.COPYING;
    if (result != null && isCurrent(result, peer, now)) {
      if (result.blocked().isEmpty()) {
        state = result.keepers() == 0 ? DrainState.COPYING : DrainState.SAFE;
      } else if (!result.has(Obstacle.Reason.SLOW) && result.fleet() == now.fingerprint()) {
        state = DrainState.BLOCKED;
      }
    }
    Obstacle upload = state == DrainState.SAFE ? uploads.find(peer, now, fleet) : null;
    if (upload != null) {
      return new Drain(
          now.isLive(peer) ? DrainState.COPYING : DrainState.BLOCKED,
          setting.since(),
          Math.max(upload.pins(), setting.replicas()),
          upload.pins(),
          List.of(upload));
    }
    long left = state == DrainState.SAFE ? 0 : held(peer);
    return new Drain(
        state,
        setting.since(),
        Math.max(left, setting.replicas()),
        left,
        record == null ? List.of() : record.obstacles());
  }

  /// Returns whether a pass still describes a drain: no other holder has failed, restarted or begun
  /// to drain, and the peer has neither gained a replica nor begun to release one.
  boolean isCurrent(SweepRecord.Pass pass, String peer, FleetState state) {
    return pass.keepers() == keepers(peer, state) && exposure(peer).isWithin(pass.exposure());
  }

  /// Returns the [FleetState#keepers], or 0 while another server may still allocate to the peer.
  int keepers(String peer, FleetState state) {
    // No peer has the empty id, so it is idle exactly if nobody else writes to the store.
    return fleet.isKnownToAllServers(state.setting(peer).since()) || store.isIdle("")
        ? state.keepers()
        : 0;
  }

  Exposure exposure(String peer) {
    return Exposure.of(store.placementCounts(peer));
  }

  /// Returns the number of pins that a peer has or is fetching.
  long held(String peer) {
    return store.placementCounts(peer).entrySet().stream()
        .filter(count -> count.getKey().intent() == PinIntent.HELD)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
