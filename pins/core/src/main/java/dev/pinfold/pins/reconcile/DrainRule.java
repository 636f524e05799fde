package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Cause;
import dev.pinfold.pins.assessment.Replica;
import dev.pinfold.pins.assessment.ReplicaState;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.assessment.Standing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides whether a pin still depends on a draining peer. It does until the replicas that are
/// confirmed and on disk on other peers suffice for its [Assessment].
///
/// The draining peer's own unpin is not required: the peer may be dead, or unpins may be held.
final class DrainRule {

  /// A copy that has failed this often blocks the drain, although it is still retried.
  private static final int ATTEMPTS_MAX = 3;

  /// @param obstacle why the pin depends on the peer
  /// @param awaited whether the dependency is expected to end soon
  /// @param unsynced the peers whose next heartbeats can end it
  /// @param unhashed the peers that have to hash their replicas
  record Dependency(
      Obstacle obstacle, boolean awaited, List<String> unsynced, List<String> unhashed) {}

  private DrainRule() {}

  /// Returns null if the pin no longer depends on the peer.
  static @Nullable Dependency judge(Pin pin, String draining, FleetState state) {
    Assessment assessment = state.assess(pin);
    Placement own = pin.placements().get(draining);
    if (own == null || !assessment.replicas().isWanted() || isEmpty(draining, own, assessment)) {
      return null;
    }
    Instant since = state.setting(draining).since();
    if (since.isAfter(state.now().plus(Placement.AHEAD_MAX))) {
      // The clock was set back, after which all peers confirm their replicas again.
      since = Instant.EPOCH;
    }
    Instant latest = own.assigned().isAfter(since) ? own.assigned() : since;
    List<String> safe =
        assessment.safeAfter(since).stream().filter(peer -> !state.isDraining(peer)).toList();
    Obstacle failure = null;
    String down = null;
    List<String> outstanding = new ArrayList<>();
    List<String> unsynced = new ArrayList<>();
    for (Replica replica : assessment.replicas().all()) {
      String peer = replica.peer();
      if (state.isDraining(peer)
          || replica.state() == ReplicaState.LEAVING
          || safe.contains(peer)) {
        continue;
      }
      Placement placement = Objects.requireNonNull(pin.placements().get(peer));
      if (!assessment.isLive(peer)) {
        down = peer;
      } else if (replica.state().isStopped()
          || (!replica.isPinned() && placement.attempts() >= ATTEMPTS_MAX)) {
        failure =
            Obstacle.of(Obstacle.Reason.TRANSFER_FAILED, pin, peer + ": " + placement.waitReason());
      } else {
        outstanding.add(
            peer + ": " + (replica.isPinned() ? "not yet confirmed" : placement.waitReason()));
        if (assessment.has(replica, Standing.CONFIRMED)) {
          unsynced.add(peer);
        }
        latest = placement.assigned().isAfter(latest) ? placement.assigned() : latest;
      }
    }
    // A peer that is down may still have the only intact copy.
    List<String> unhashed =
        assessment.leaving().contains(draining) ? assessment.toHash(draining, since) : List.of();
    if (unhashed.isEmpty() && assessment.suffice(safe, draining)) {
      return null;
    }
    unhashed.forEach(peer -> outstanding.add(peer + ": not yet hashed"));
    unsynced.addAll(unhashed);
    if (assessment.peers(Standing.LIVE).isEmpty() && !state.isLive(draining)) {
      return blocked(Obstacle.of(Obstacle.Reason.NO_SOURCE, pin, ""));
    }
    if (!outstanding.isEmpty()) {
      return new Dependency(
          Obstacle.of(Obstacle.Reason.SLOW, pin, outstanding.getFirst()),
          !Reconciler.hasElapsed(Transfers.STALL, latest, state.now()),
          unsynced,
          unhashed);
    }
    if (failure != null) {
      return blocked(failure);
    }
    return blocked(
        down == null
            ? Obstacle.of(Obstacle.Reason.NO_TARGET, pin, "")
            : Obstacle.of(Obstacle.Reason.PEER_DOWN, pin, down));
  }

  /// Returns whether a peer has searched in vain for content that was never stored. Before its
  /// first
  /// attempt, a daemon can have an upload or an import that it has not reported.
  private static boolean isEmpty(String peer, Placement own, Assessment assessment) {
    return assessment.replicas().stage() == Replicas.Stage.NEVER_STORED
        && !assessment.dependsOn(peer::equals)
        && (own.attempts() > 0 || Cause.of(own.error()) == Cause.NO_ROOT);
  }

  private static Dependency blocked(Obstacle obstacle) {
    return new Dependency(obstacle, false, List.of(), List.of());
  }
}
