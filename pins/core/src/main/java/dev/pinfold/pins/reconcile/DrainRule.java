package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.PlacementRules;
import dev.pinfold.pins.rules.SurplusRule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides whether a pin still depends on a draining peer. It does until the replicas that are
/// confirmed and on disk on other peers satisfy the [SurplusRule].
///
/// The draining peer's own unpin is not required: the peer may be dead, or unpins may be held.
final class DrainRule {

  /// A copy that has failed this often blocks the drain, although it is still retried.
  private static final int ATTEMPTS_MAX = 3;

  /// Starts the progress report of an agent whose daemon lacks the root block.
  private static final String NO_ROOT = "no provider found for ";

  /// @param obstacle why the pin depends on the peer
  /// @param awaited whether the dependency is expected to end soon
  /// @param unsynced the peers whose next heartbeats can end it
  /// @param unhashed the peers that have to hash their replicas
  record Dependency(
      Obstacle obstacle, boolean awaited, List<String> unsynced, List<String> unhashed) {}

  private DrainRule() {}

  /// Returns null if the pin no longer depends on the peer.
  static @Nullable Dependency judge(Pin pin, String draining, FleetState state, PinStore store) {
    Placement own = pin.placements().get(draining);
    if (own == null || pin.isReleased() || pin.isSharded() || OverQuota.hasFailed(pin)) {
      return null;
    }
    // Before its first attempt, a daemon can have an upload or an import that it has not reported.
    // A direct request keeps the size of its stored block when a recursive request queues it again.
    if (pin.size() == 0
        && Charges.expected(pin, PinMode.DIRECT) == 0
        && !Planner.hasHolder(pin)
        && (own.attempts() > 0 || own.error().startsWith(NO_ROOT))
        && !hasReportedDamage(pin, draining, store)) {
      return null;
    }

    Instant since = state.setting(draining).since();
    if (since.isAfter(state.now().plus(Placement.AHEAD_MAX))) {
      // The clock was set back, after which all peers confirm their replicas again.
      since = Instant.EPOCH;
    }
    Instant latest = own.assigned().isAfter(since) ? own.assigned() : since;
    List<String> safe = new ArrayList<>();
    Obstacle failure = null;
    String down = null;
    List<String> outstanding = new ArrayList<>();
    List<String> unsynced = new ArrayList<>();
    for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
      String peer = entry.getKey();
      Placement placement = entry.getValue();
      if (state.isDraining(peer) || placement.status().intent() != PinIntent.HELD) {
        continue;
      }
      if (!state.isLive(peer)) {
        down = peer;
      } else if (isSafe(peer, placement, since, state)) {
        safe.add(peer);
      } else if (placement.status() != PlacementStatus.PINNED
          && (placement.due() == null || placement.attempts() >= ATTEMPTS_MAX)) {
        failure =
            Obstacle.of(Obstacle.Reason.TRANSFER_FAILED, pin, peer + ": " + placement.waitReason());
      } else {
        outstanding.add(
            peer + ": " + (placement.due() == null ? "not yet confirmed" : placement.waitReason()));
        if (state.confirmations().isConfirmed(peer, placement)) {
          unsynced.add(peer);
        }
        latest = placement.assigned().isAfter(latest) ? placement.assigned() : latest;
      }
    }

    // A new copy is hashed when it is fetched. A dead peer could not repair a damaged replica.
    List<String> unhashed =
        state.isLive(draining) && SurplusRule.isLeaving(pin, draining)
            ? SurplusRule.toHash(pin, draining, state.confirmations(), since, state.now())
            : List.of();
    if (unhashed.isEmpty() && SurplusRule.suffice(safe, pin, draining, state.confirmations())) {
      return null;
    }
    unhashed.forEach(peer -> outstanding.add(peer + ": not yet hashed"));
    unsynced.addAll(unhashed);
    if (state.sources(pin).isEmpty() && !state.isLive(draining)) {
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

  /// A daemon with a damaged replica may have its other blocks, although it has never completed
  /// the pin. The history keeps that report while a retry overwrites the placement's error.
  private static boolean hasReportedDamage(Pin pin, String peer, PinStore store) {
    return store.events(pin.cid(), PinImage.EVENTS_MAX).stream()
        .anyMatch(event -> event.peer().equals(peer) && PlacementRules.isDamage(event.details()));
  }

  private static Dependency blocked(Obstacle obstacle) {
    return new Dependency(obstacle, false, List.of(), List.of());
  }

  /// The holder must have synced since the drain began, so that it cannot have died unnoticed.
  private static boolean isSafe(String peer, Placement placement, Instant since, FleetState state) {
    Instant now = state.now();
    return SurplusRule.isSafe(peer, placement, state.confirmations(), now)
        && state.confirmations().isDurable(peer, placement, since, now);
  }
}
