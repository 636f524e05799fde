package dev.pinfold.pins.health;

import dev.pinfold.model.Requirement;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.ClassReplicas;
import dev.pinfold.pins.assessment.Replica;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.assessment.Replicas.Stage;
import dev.pinfold.pins.assessment.Standing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Names the health of an [Assessment].
final class HealthRule {

  private HealthRule() {}

  /// @param counted selects the peers whose replicas count
  static PinHealth of(Replicas replicas, Predicate<String> counted, Topology topology) {
    if (replicas.requirements().isEmpty()) {
      return PinHealth.EXEMPT;
    }
    Assessment assessment = Assessment.of(replicas, counted, topology);
    List<String> holders = assessment.peers(Standing.COUNTED);
    if (holders.isEmpty()) {
      return replicas.stage() == Stage.NEVER_STORED ? PinHealth.PENDING : PinHealth.UNAVAILABLE;
    }
    int expected = holders.size() + assessment.arriving().size();
    if (holders.size() < replicas.min() || !assessment.hasMinimum(Standing.COUNTED)) {
      boolean arriving = expected >= replicas.min() && assessment.expectsMinimum();
      return replicas.stage() == Stage.SPREADING && arriving
          ? PinHealth.PENDING
          : PinHealth.UNDER_REPLICATED;
    }
    return expected > replicas.max() || isMisplaced(assessment, holders)
        ? PinHealth.MISPLACED
        : PinHealth.HEALTHY;
  }

  private static boolean isMisplaced(Assessment assessment, List<String> holders) {
    Topology topology = assessment.topology();
    List<Requirement> requirements = assessment.replicas().requirements();
    boolean offTier = isOffTier(assessment.replicas(), topology);
    for (String peer : holders) {
      if (topology.mustLeave(requirements, peer)
          || (offTier
              && requirements.stream().noneMatch(each -> topology.targets(each).contains(peer)))) {
        return true;
      }
    }
    boolean movable = !assessment.replicas().preferring() && (topology.hasDomains() || offTier);
    for (ClassReplicas each : assessment.classes()) {
      if ((topology.hasDegraded()
              && topology.areAllDegraded(holders.stream().filter(each.pool()::contains).toList()))
          || (movable && canImprove(assessment, each))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a replica is outside the pin's tier.
  static boolean isOffTier(Replicas replicas, Topology topology) {
    for (Requirement each : replicas.requirements()) {
      if (each.tier() != null
          && replicas.all().stream()
              .anyMatch(one -> one.isPinned() && !topology.isInTier(one.peer(), each.tier()))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether another peer would give a better spread, or the same spread in the pin's tier.
  private static boolean canImprove(Assessment assessment, ClassReplicas own) {
    Requirement requirement = own.requirement();
    List<String> peers = pinnedOrArriving(assessment.replicas());
    peers.removeIf(peer -> !own.pool().allows(peer));
    if (peers.size() > requirement.max()) {
      // A peer that is down represents its domain until it has a substitute.
      peers.removeIf(peer -> !assessment.isLive(peer));
    }
    Tier tier = requirement.tier();
    return peers.size() <= requirement.max()
        && (own.pool().isPoorlySpread(peers) || (tier != null && own.pool().canEnter(tier, peers)));
  }

  /// Returns whether two replicas share a failure domain. Otherwise no new peer can improve the
  /// spread.
  static boolean sharesDomain(Replicas replicas, Topology topology) {
    for (int i = 0; topology.hasDomains() && i < replicas.requirements().size(); i++) {
      Topology.Pool pool = topology.pool(replicas.requirements().get(i).storageClass());
      Set<String> domains = new HashSet<>();
      for (String peer : pinnedOrArriving(replicas)) {
        List<String> path = pool.path(peer);
        if (!path.isEmpty() && !domains.add(path.getFirst())) {
          return true;
        }
      }
    }
    return false;
  }

  private static List<String> pinnedOrArriving(Replicas replicas) {
    List<String> peers = new ArrayList<>(replicas.all().size());
    for (Replica replica : replicas.all()) {
      if (replica.isPinned() || replica.state().isArriving()) {
        peers.add(replica.peer());
      }
    }
    return peers;
  }
}
