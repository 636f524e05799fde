package dev.pinfold.pins.assessment;

import dev.pinfold.model.Requirement;
import dev.pinfold.pins.Topology;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The part of an [Assessment] that concerns one storage class.
///
/// A replica belongs to the class if its peer does. One outside all classes of the pin is only
/// misplaced, and belongs to each of them until it has moved.
public final class ClassReplicas {

  private final Assessment whole;
  private final Requirement requirement;
  private final Topology topology;
  private final Topology.Pool pool;

  ClassReplicas(Assessment whole, Requirement requirement) {
    this.whole = whole;
    this.requirement = requirement;
    this.topology = whole.topology();
    this.pool = topology.pool(requirement.storageClass());
  }

  public Requirement requirement() {
    return requirement;
  }

  /// Returns the peers of the class.
  public Topology.Pool pool() {
    return pool;
  }

  /// Returns the number of replicas that have at least this standing.
  public int count(Standing standing) {
    return count(replica -> whole.has(replica, standing));
  }

  /// Returns the number of replicas that peers are fetching.
  public int arriving() {
    return count(whole::isArriving);
  }

  int count(Predicate<Replica> condition) {
    int count = 0;
    for (Replica replica : whole.replicas().all()) {
      count += condition.test(replica) && belongs(replica.peer()) ? 1 : 0;
    }
    return count;
  }

  private boolean belongs(String peer) {
    return requirement.storageClass().isEmpty()
        || pool.contains(peer)
        || topology.isOutside(whole.replicas().requirements(), peer);
  }

  /// Returns whether the class has its maximum number of live replicas. A class that asks for all
  /// peers has no other peer to copy to.
  public boolean isComplete() {
    return requirement.isEverywhere() || count(Standing.LIVE) >= requirement.max();
  }

  boolean hasAssignedMinimum(Predicate<String> peers) {
    return requirement.isEverywhere()
        || count(replica -> replica.state() != ReplicaState.LEAVING && peers.test(replica.peer()))
            >= requirement.min();
  }

  boolean isSaturated() {
    Predicate<Replica> expected =
        replica ->
            (replica.isPinned() || replica.state() == ReplicaState.FETCHING)
                && whole.isLive(replica.peer())
                && pool.allows(replica.peer());
    return !requirement.isEverywhere() && count(expected) >= requirement.max();
  }

  /// Returns whether the replicas of `keepers` let the class do without a peer. A class that the
  /// configuration lacks releases nothing, because its peers are unknown.
  boolean suffice(List<String> keepers, String leaving) {
    boolean replaced =
        !requirement.isEverywhere()
            && keepers.stream().filter(peer -> canReplace(peer, leaving)).count()
                >= requirement.max();
    // A replica that leaves only because of a tier waits for the replicas in that tier.
    Topology.Pool successors = pool.allows(leaving) ? topology.targets(requirement) : pool;
    boolean evacuated =
        (requirement.isEverywhere() || !pool.allows(leaving))
            && keepers.stream().filter(successors::allows).count() >= attainable(leaving);
    return pool.isDefined() && (replaced || evacuated);
  }

  /// A replica outside a class never replaces one inside it.
  private boolean canReplace(String keeper, String leaving) {
    return pool.contains(keeper) || !pool.contains(leaving);
  }

  /// Returns the confirmed replicas of the class.
  List<Replica> confirmed() {
    return confirmed(this::belongs);
  }

  /// Returns the confirmed replicas that can replace a peer's replica.
  List<Replica> replacements(String leaving) {
    return confirmed(peer -> canReplace(peer, leaving));
  }

  private List<Replica> confirmed(Predicate<String> peers) {
    return whole.replicas().all().stream()
        .filter(replica -> peers.test(replica.peer()) && whole.has(replica, Standing.CONFIRMED))
        .toList();
  }

  /// Returns the number of replicas that the class needs before a peer that has to leave is
  /// released. It is below the maximum if the class has fewer peers, but never below the minimum.
  private int attainable(String leaving) {
    Topology.Pool targets = topology.targets(requirement);
    return Math.max(
        requirement.min(),
        requirement.isEverywhere()
            ? attainableOnAll(targets, whole.leaving().contains(leaving))
            : Math.min(requirement.max(), targets.tagged().size()));
  }

  /// A pin on all peers does not wait for the holders that are down, as long as they are a
  /// minority.
  ///
  /// @param scheduled whether the unpin is scheduled. Each retry of a blocked peer would cancel it
  private int attainableOnAll(Topology.Pool targets, boolean scheduled) {
    int able = 0;
    int down = 0;
    for (String peer : targets.members()) {
      Replica replica = whole.replicas().find(peer);
      if (replica != null && replica.isPinned()) {
        able += whole.isLive(peer) ? 1 : 0;
        down += whole.isLive(peer) ? 0 : 1;
      } else if (canFetch(peer, replica) && !(scheduled && replica != null && replica.retried())) {
        able++;
      }
    }
    return down < able ? able : able + down;
  }

  private boolean canFetch(String peer, @Nullable Replica replica) {
    return (replica == null || !(replica.state().isStopped() || replica.state().needsSubstitute()))
        && whole.isLive(peer)
        && topology.isActive(peer)
        && !topology.isFull(peer);
  }
}
