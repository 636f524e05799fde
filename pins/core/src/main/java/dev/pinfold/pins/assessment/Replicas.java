package dev.pinfold.pins.assessment;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Requirement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The decoded placements and replication factors of a pin. They do not depend on the fleet, so
/// they can be cached until the pin changes.
///
/// @param isWanted false if the pin is released, is the root of sharded content, or has failed on a
///   quota
/// @param min the number of replicas that all classes need together; 0 if the pin needs none
/// @param max the number of replicas above which one is surplus
/// @param all the replicas, by peer
/// @param requirements the factors per storage class; empty if the pin needs no replica
/// @param preferring whether the pin has preferred peers, which take precedence over its spread
public record Replicas(
    Stage stage,
    boolean isWanted,
    int min,
    int max,
    List<Replica> all,
    List<Requirement> requirements,
    boolean preferring) {

  /// The progress of a pin's first replication.
  public enum Stage {
    NEVER_STORED,
    /// Running fetches create first replicas. This is permanent for a pin on all peers, because
    /// peers can join at any time.
    SPREADING,
    /// Running fetches are repairs or moves, or a required replica is blocked.
    REPLICATED
  }

  private static final Replicas NONE =
      new Replicas(Stage.NEVER_STORED, false, 0, 0, List.of(), List.of(), false);

  /// Decodes a pin. Without a pinned placement, it counts as once stored if it has a size.
  public static Replicas of(Pin pin) {
    return of(pin, pin.size() > 0);
  }

  /// Decodes a pin whose history is known.
  ///
  /// @param wasStored whether a pin without a pinned placement has had one
  public static Replicas of(Pin pin, boolean wasStored) {
    if (pin.isReleased() || pin.isSharded()) {
      return NONE;
    }
    boolean directOnly = hasOnlyDirectPins(pin);
    List<Replica> all = new ArrayList<>(pin.placements().size());
    int pinned = 0;
    int assigned = 0;
    int viable = 0;
    boolean blocked = false;
    for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
      Placement placement = entry.getValue();
      ReplicaState state = ReplicaState.of(placement);
      boolean partial =
          state != ReplicaState.PINNED
              && (directOnly || placement.evidence().root() || isDamaged(placement));
      all.add(
          new Replica(
              entry.getKey(),
              state,
              partial,
              placement.attempts() > 0,
              placement.observed(),
              placement.evidence()));
      pinned += state == ReplicaState.PINNED ? 1 : 0;
      assigned += state == ReplicaState.LEAVING || state == ReplicaState.SUSPENDED ? 0 : 1;
      viable += state == ReplicaState.FETCHING || state == ReplicaState.RETRYING ? 1 : 0;
      blocked |= state == ReplicaState.BLOCKED;
    }
    List<Requirement> requirements = Requirement.of(pin);
    boolean everywhere = false;
    int min = 1;
    int max = 0;
    for (Requirement each : requirements) {
      everywhere |= each.isEverywhere();
      min = Math.max(min, each.min());
      max += each.max();
    }
    // A request for all peers does not lower the minimum of another request.
    min = everywhere ? Math.max(min, assigned) : min;
    // A blocked replica can retry without a limit, and would keep the pin pending without an alert.
    boolean stalled = blocked && pinned + viable < min;
    Stage stored =
        !stalled && (everywhere || pin.status() != PinStatus.PINNED)
            ? Stage.SPREADING
            : Stage.REPLICATED;
    return new Replicas(
        pinned > 0 || wasStored ? stored : Stage.NEVER_STORED,
        !hasFailedOnQuota(pin),
        min,
        Math.max(1, everywhere ? assigned : max),
        all,
        requirements,
        PlacementNotes.hasPreference(pin));
  }

  /// Placements that release 1.0.0 wrote have only the error.
  private static boolean isDamaged(Placement placement) {
    return placement.evidence().damaged() || Cause.of(placement.error()) == Cause.DAMAGED;
  }

  /// Returns whether a pin as a whole has failed on a byte quota.
  public static boolean hasFailedOnQuota(Pin pin) {
    return pin.status() == PinStatus.FAILED
        && pin.placements().values().stream()
            .anyMatch(each -> ReplicaState.of(each) == ReplicaState.OVER_QUOTA);
  }

  /// Returns whether a recursive request has queued all replicas of a stored direct pin again. Any
  /// of its peers may then be the only one that has the block.
  private static boolean hasOnlyDirectPins(Pin pin) {
    return pin.size() == 0
        && Charges.expected(pin, PinMode.DIRECT) > 0
        && pin.placements().values().stream()
            .noneMatch(each -> each.status() == PlacementStatus.PINNED);
  }

  /// Returns a peer's replica, or null if it has no placement.
  public @Nullable Replica find(String peer) {
    for (Replica replica : all) {
      if (replica.peer().equals(peer)) {
        return replica;
      }
    }
    return null;
  }

  /// Returns whether a peer has searched in vain for content that was never stored. Before its
  /// first attempt, a daemon can have an upload or an import that it has not reported.
  public static boolean isFruitless(Pin pin, String peer) {
    Placement placement = pin.placements().get(peer);
    if (placement == null
        || (placement.due() == null && placement.error().equals(Cause.OUTSIDE_ERROR))
        || (placement.attempts() == 0 && Cause.of(placement.error()) != Cause.NO_ROOT)) {
      return false;
    }
    Replicas replicas = of(pin);
    Replica own = replicas.find(peer);
    return own != null && !own.partial() && replicas.stage() == Stage.NEVER_STORED;
  }

  /// Returns these replicas without the times of their reports, which do not affect health.
  public Replicas withoutTimes() {
    List<Replica> plain = new ArrayList<>(all.size());
    all.forEach(each -> plain.add(new Replica(each.peer(), each.state(), each.partial())));
    return new Replicas(stage, isWanted, min, max, plain, requirements, preferring);
  }
}
