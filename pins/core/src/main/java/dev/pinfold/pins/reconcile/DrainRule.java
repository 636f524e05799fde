package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Replica;
import dev.pinfold.pins.assessment.ReplicaCheck;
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
  /// @param checks the checks that the other peers have to run
  record Dependency(
      Obstacle obstacle, boolean awaited, List<String> unsynced, List<ReplicaCheck> checks) {}

  private DrainRule() {}

  /// Returns null if the pin no longer depends on the peer.
  static @Nullable Dependency judge(Pin pin, String draining, FleetState state) {
    Assessment assessment = state.assess(pin);
    Placement own = pin.placements().get(draining);
    if (own == null || !assessment.replicas().isWanted()) {
      return null;
    }
    Instant since = since(draining, state);
    Instant latest = own.assigned().isAfter(since) ? own.assigned() : since;
    if (Replicas.isFruitless(pin, draining)) {
      return isRunning(own) ? untilFetchEnds(pin, draining, latest, state) : null;
    }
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
    List<ReplicaCheck> checks =
        assessment.leaving().contains(draining)
            ? assessment.checksToUnpin(draining, since)
            : List.of();
    if (checks.isEmpty() && assessment.suffice(safe, draining)) {
      return null;
    }
    for (ReplicaCheck check : checks) {
      outstanding.add(check.peer() + ": not yet hashed");
      unsynced.add(check.peer());
    }
    if (assessment.peers(Standing.LIVE).isEmpty() && !state.isLive(draining)) {
      return blocked(Obstacle.of(Obstacle.Reason.NO_SOURCE, pin, ""));
    }
    if (!outstanding.isEmpty()) {
      return new Dependency(
          Obstacle.of(Obstacle.Reason.SLOW, pin, outstanding.getFirst()),
          !Reconciler.hasElapsed(Transfers.STALL, latest, state.now()),
          unsynced,
          checks);
    }
    if (failure != null) {
      return blocked(failure);
    }
    return blocked(
        down == null
            ? Obstacle.of(Obstacle.Reason.NO_TARGET, pin, "")
            : Obstacle.of(Obstacle.Reason.PEER_DOWN, pin, down));
  }

  /// Returns whether a draining peer may be running a fruitless fetch that it received as ordinary
  /// work. Its later attempts [fetch nothing][dev.pinfold.pins.rules.PlacementRules#mustNotFetch].
  static boolean needsInterruption(Pin pin, String draining, FleetState state) {
    Placement own = pin.placements().get(draining);
    return own != null
        && state.isLive(draining)
        && isRunning(own)
        && (own.attempts() == 0 || own.assigned().isBefore(since(draining, state)))
        && Replicas.isFruitless(pin, draining);
  }

  private static boolean isRunning(Placement own) {
    return ReplicaState.of(own).isArriving();
  }

  /// The fetch could still succeed, and leave the only copy on the draining peer.
  private static Dependency untilFetchEnds(
      Pin pin, String draining, Instant latest, FleetState state) {
    if (!state.isLive(draining)) {
      return blocked(Obstacle.of(Obstacle.Reason.NO_SOURCE, pin, ""));
    }
    return new Dependency(
        Obstacle.of(Obstacle.Reason.SLOW, pin, draining + ": its fetch has not ended"),
        !Reconciler.hasElapsed(Transfers.STALL, latest, state.now()),
        List.of(),
        List.of());
  }

  private static Instant since(String draining, FleetState state) {
    Instant since = state.setting(draining).since();
    // After the clock was set back, all peers confirm their replicas again.
    return since.isAfter(state.now().plus(Placement.AHEAD_MAX)) ? Instant.EPOCH : since;
  }

  private static Dependency blocked(Obstacle obstacle) {
    return new Dependency(obstacle, false, List.of(), List.of());
  }
}
