package dev.pinfold.pins.health;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Requirement;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.rules.PlacementRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The facts about a pin that determine its health, apart from the state of the peers.
///
/// @param min the number of required replicas; 0 if the pin needs none
/// @param holders the peers with a pinned placement
/// @param fetchers the other assigned peers that have attempts left
/// @param requirements the factors per storage class
/// @param preferring whether the pin has preferred peers, which take precedence over its spread
record Replicas(
    Stage stage,
    int min,
    int max,
    List<String> holders,
    List<String> fetchers,
    List<Requirement> requirements,
    boolean preferring) {

  /// The longest expected time between the creation of a request's id and its first assignment.
  private static final long FIRST_ASSIGNMENT_MILLIS = 1_000;

  /// The progress of a pin's first replication.
  enum Stage {
    NEVER_STORED,
    /// Running fetches create first replicas. This is permanent for a pin on all peers, because
    /// peers can join at any time.
    SPREADING,
    /// Running fetches are repairs or moves, or a required peer is full or has a damaged replica.
    REPLICATED
  }

  /// The only rule that judges a pin's health.
  ///
  /// @param counted selects the peers whose replicas count
  PinHealth health(Predicate<String> counted, Topology topology) {
    if (min == 0) {
      return PinHealth.EXEMPT;
    }
    int copies = count(holders, counted);
    int expected = copies + count(fetchers, counted);
    if (copies == 0) {
      return stage == Stage.NEVER_STORED ? PinHealth.PENDING : PinHealth.UNAVAILABLE;
    }
    boolean lacking = copies < min;
    boolean arriving = expected >= min;
    boolean classed = !requirements.isEmpty() && !requirements.getFirst().storageClass().isEmpty();
    for (int i = 0; classed && i < requirements.size(); i++) {
      Requirement requirement = requirements.get(i);
      Topology.Pool pool = topology.pool(requirement.storageClass());
      // A replica outside all classes is only misplaced. One of another class does not count.
      Predicate<String> own =
          counted.and(peer -> pool.contains(peer) || topology.isOutside(requirements, peer));
      lacking |= count(holders, own) < requirement.min();
      arriving &= count(holders, own) + count(fetchers, own) >= requirement.min();
    }
    if (lacking) {
      return stage == Stage.SPREADING && arriving ? PinHealth.PENDING : PinHealth.UNDER_REPLICATED;
    }
    return expected > max
            || (topology.hasDegraded() && reliesOnDegraded(counted, topology))
            || count(holders, counted.and(peer -> topology.mustLeave(requirements, peer))) > 0
            || isOutsideTargets(counted, topology)
            || (!preferring
                && (topology.hasDomains() || isOffTier(topology))
                && canImprove(counted, topology))
        ? PinHealth.MISPLACED
        : PinHealth.HEALTHY;
  }

  /// Returns whether a replica is outside the pin's tier.
  boolean isOffTier(Topology topology) {
    for (Requirement each : requirements) {
      if (each.tier() != null
          && count(holders, peer -> !topology.isInTier(peer, each.tier())) > 0) {
        return true;
      }
    }
    return false;
  }

  private boolean isOutsideTargets(Predicate<String> counted, Topology topology) {
    return isOffTier(topology)
        && holders.stream()
            .filter(counted)
            .anyMatch(
                peer ->
                    requirements.stream().noneMatch(each -> topology.targets(each).contains(peer)));
  }

  /// Returns whether another peer would give a better spread, or the same spread in the pin's tier.
  private boolean canImprove(Predicate<String> counted, Topology topology) {
    for (Requirement requirement : requirements) {
      Topology.Pool pool = topology.pool(requirement.storageClass());
      List<String> peers = new ArrayList<>(holders);
      peers.addAll(fetchers);
      peers.removeIf(peer -> !pool.allows(peer));
      if (peers.size() > requirement.max()) {
        // A peer that is down represents its domain until it has a substitute.
        peers.removeIf(counted.negate());
      }
      Tier tier = requirement.tier();
      if (peers.size() <= requirement.max()
          && (pool.isPoorlySpread(peers) || (tier != null && pool.canEnter(tier, peers)))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether some class has all of its replicas on degraded ZFS pools.
  private boolean reliesOnDegraded(Predicate<String> counted, Topology topology) {
    return requirements.stream()
        .map(requirement -> topology.pool(requirement.storageClass()))
        .anyMatch(
            pool ->
                topology.areAllDegraded(
                    holders.stream().filter(counted.and(pool::contains)).toList()));
  }

  /// Returns whether two replicas share a failure domain. Otherwise no new peer can improve the
  /// spread.
  boolean sharesDomain(Topology topology) {
    for (int i = 0; topology.hasDomains() && i < requirements.size(); i++) {
      Topology.Pool pool = topology.pool(requirements.get(i).storageClass());
      Set<String> domains = new HashSet<>();
      for (List<String> peers : List.of(holders, fetchers)) {
        for (String peer : peers) {
          List<String> path = pool.path(peer);
          if (!path.isEmpty() && !domains.add(path.getFirst())) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /// Returns whether a peer holds a needed replica, and no other replica counts.
  boolean dependsOn(String peer, Set<String> counted) {
    return holders.contains(peer)
        && health(other -> !other.equals(peer) && counted.contains(other), Topology.NONE)
            == PinHealth.UNAVAILABLE;
  }

  private static int count(List<String> peers, Predicate<String> counted) {
    int count = 0;
    for (String peer : peers) {
      count += counted.test(peer) ? 1 : 0;
    }
    return count;
  }

  /// Summarizes a pin, and reads its history if it may have lost all replicas.
  static Replicas read(Pin pin, PinStore store) {
    return of(pin, needsHistory(pin) ? store.events(pin.cid(), PinImage.EVENTS_MAX) : List.of());
  }

  /// @param history the pin's events, newest first
  static Replicas of(Pin pin, List<PinEvent> history) {
    if (pin.isReleased() || pin.isSharded()) {
      return new Replicas(Stage.NEVER_STORED, 0, 0, List.of(), List.of(), List.of(), false);
    }
    List<String> holders = new ArrayList<>();
    List<String> fetchers = new ArrayList<>();
    int assigned = 0;
    int blocked = 0;
    for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
      Placement placement = entry.getValue();
      if (placement.status().intent() == PinIntent.HELD) {
        assigned += PlacementRules.isSuspended(placement) ? 0 : 1;
        if (placement.status() == PlacementStatus.PINNED) {
          holders.add(entry.getKey());
        } else if (placement.due() != null) {
          fetchers.add(entry.getKey());
          blocked += PlacementRules.needsSubstitute(placement) ? 1 : 0;
        }
      }
    }
    boolean everywhere = pin.replicationMin() < 0 || pin.replicationMax() < 0;
    List<Requirement> requirements = Requirement.of(pin);
    int min = Math.max(everywhere ? assigned : 0, highestMinimum(requirements));
    // A full peer retries without a limit, and would keep the pin pending without an alert.
    boolean stalled = blocked > 0 && holders.size() + fetchers.size() - blocked < min;
    Stage stored =
        !stalled && (everywhere || pin.status() != PinStatus.PINNED)
            ? Stage.SPREADING
            : Stage.REPLICATED;
    return new Replicas(
        !holders.isEmpty() || wasStored(pin, history) ? stored : Stage.NEVER_STORED,
        min,
        Math.max(1, everywhere ? assigned : requirements.stream().mapToInt(Requirement::max).sum()),
        holders,
        fetchers,
        requirements,
        PlacementNotes.hasPreference(pin));
  }

  /// A request for all peers does not lower the minimum of another request.
  private static int highestMinimum(List<Requirement> requirements) {
    int min = 1;
    for (Requirement requirement : requirements) {
      min = Math.max(min, requirement.min());
    }
    return min;
  }

  private static boolean needsHistory(Pin pin) {
    Collection<Placement> placements = pin.placements().values();
    if (pin.isReleased()
        || pin.status() == PinStatus.PINNED
        || placements.stream().anyMatch(each -> each.status() == PlacementStatus.PINNED)) {
      return false;
    }
    boolean isNew =
        pin.size() == 0
            && pin.updated().toEpochMilli() < requestedAt(pin) + FIRST_ASSIGNMENT_MILLIS
            && !placements.isEmpty()
            && placements.stream().allMatch(each -> each.error().isEmpty());
    return !isNew;
  }

  /// Returns the time of the oldest request. Under load, the times in ids run ahead of the clock.
  private static long requestedAt(Pin pin) {
    return pin.requests().stream()
        .mapToLong(ref -> ref.id().millis())
        .reduce(pin.created().toEpochMilli(), Math::min);
  }

  /// Returns whether a pin without a pinned placement has lost its replicas. The stored status does
  /// not show this, but the size and the events do.
  ///
  /// Nothing is lost if an owner's command withdrew the last replica, by widening a direct pin or
  /// by unpinning before the current request.
  private static boolean wasStored(Pin pin, List<PinEvent> history) {
    long requested = requestedAt(pin);
    Set<Instant> commands =
        history.stream()
            .filter(event -> event.peer().isEmpty())
            .map(PinEvent::at)
            .collect(Collectors.toSet());
    Set<String> holders = new HashSet<>();
    boolean stored = pin.size() > 0;
    for (PinEvent event : history.reversed()) {
      // Events outlive their pin, so older ones may belong to an earlier pin of the CID.
      boolean applies = pin.size() > 0 || event.at().toEpochMilli() >= requested;
      switch (event.kind()) {
        case PINNED -> {
          holders.add(event.peer());
          stored = applies;
        }
        case CHANGED -> stored &= !event.details().equals(PinEvent.UPLOADED);
        case DRIFTED -> {
          holders.remove(event.peer());
          stored = applies;
        }
        case ASSIGNED, UNASSIGNED -> {
          boolean wasLast = holders.remove(event.peer()) && holders.isEmpty();
          if (event.details().equals(PinEvent.HOLDER_REMOVED)) {
            stored = applies;
          } else if (wasLast && event.details().isEmpty() && commands.contains(event.at())) {
            stored = false;
          }
        }
        default -> {}
      }
    }
    return stored;
  }
}
