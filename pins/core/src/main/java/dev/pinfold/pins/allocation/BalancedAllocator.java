package dev.pinfold.pins.allocation;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.hosts.PeerSpace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Allocates peers like IPFS Cluster's balanced allocator, within a storage class. It spreads
/// replicas evenly over failure domains and prefers the most free space per queued pin.
///
/// It keeps a pin at its maximum replication factor:
///
/// 1. Lost peers count towards the maximum while the remaining peers meet the minimum. Below the
///    minimum, other peers take over.
/// 2. Lost peers stay allocated, so they still have their copies when they return. They are listed
///    last, so that their substitutes remain the first choices.
/// 3. A peer that has used up its attempts is replaced, at most as often as the maximum factor.
/// 4. Surplus peers, draining peers and peers outside the class are omitted.
///    [dev.pinfold.pins.rules.SurplusRule] decides when they unpin.
///
/// An instance serves one command. Thread-safe.
public final class BalancedAllocator implements Allocator {

  /// The most peers for one pin: as many as a store can queue its work for.
  public static final int PEERS_OF_PIN_MAX = 1_000;

  private final Candidates candidates;

  private final Predicate<String> busy;
  private final boolean dryRun;

  /// The peers that this command has added. A retry chooses them again, and counts them once.
  private final Set<String> drawn = new LinkedHashSet<>();

  private final Set<String> deferred = new HashSet<>();

  /// The command's pin, of whose blocks a peer may already have some.
  private @Nullable Cid root;

  public BalancedAllocator(Candidates candidates) {
    this(candidates, _ -> false, false);
  }

  /// @param busy selects the peers that get no new replica now. If only they give the best spread,
  ///     the replica is [#deferred]
  /// @param dryRun whether to leave the peers' queues and disk space unchanged
  public BalancedAllocator(Candidates candidates, Predicate<String> busy, boolean dryRun) {
    this.candidates = candidates;
    this.busy = busy;
    this.dryRun = dryRun;
  }

  /// Returns the peers that would have received a replica if they were not busy.
  public synchronized Set<String> deferred() {
    return Set.copyOf(deferred);
  }

  @Override
  public List<String> everyone() {
    Topology topology = candidates.topology();
    return checkLimit(topology.pool("").members().stream().filter(topology::isActive).toList());
  }

  private static List<String> checkLimit(List<String> everyone) {
    if (everyone.size() > PEERS_OF_PIN_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_PEERS_FOR_PIN,
                  "cannot pin on all peers in a cluster of more than "
                      + PEERS_OF_PIN_MAX
                      + " peers; set a replication factor")
              .with("peers", everyone.size())
              .with("allowed", PEERS_OF_PIN_MAX));
    }
    return everyone;
  }

  @Override
  public Confirmations confirmations() {
    return candidates.confirmations();
  }

  @Override
  public synchronized long bytesOf(Pin pin) {
    root = pin.cid();
    return PeerSpace.bytesOf(pin, candidates::space);
  }

  @Override
  public List<String> allocate(Demand demand) {
    return allocate(demand, Constraints.NONE);
  }

  @Override
  public synchronized List<String> allocate(Demand demand, Constraints constraints) {
    Topology.Pool pool = candidates.topology().pool(constraints.storageClass());
    if (demand.max() < 0) {
      return constraints.tier() == null
          ? allMembers(pool, demand, constraints)
          : allInTier(pool, demand, constraints);
    }
    Selection selection = select(demand, constraints);
    Set<String> chosen = selection.choose();
    int count = chosen.size() + selection.lostCounted();
    if (demand.strict() && count < demand.min()) {
      if (!dryRun) {
        candidates.refuse(
            peer -> pool.allows(peer) && !demand.current().contains(peer), constraints.bytes());
      }
      throw notEnough(demand, selection.assigned(), selection.available());
    }
    Cid cid = root;
    boolean lacksPeer = count < demand.max() || candidates.topology().areAllDegraded(chosen);
    if (lacksPeer && cid != null && constraints.bytes() > 0) {
      tooSmall(pool, demand, constraints)
          .forEach(space -> space.requestEstimate(cid, constraints.bytes()));
    }
    if (lacksPeer) {
      candidates.missAbsent(
          peer -> pool.contains(peer) && !(chosen.contains(peer) && candidates.isAlive(peer)),
          constraints.bytes());
    } else {
      Set<List<String>> better = pool.betterPaths(chosen);
      if (!better.isEmpty()) {
        candidates.missAbsent(
            peer -> better.contains(pool.path(peer)) && !chosen.contains(peer),
            constraints.bytes());
      }
    }
    awaitTier(pool, chosen, constraints.tier());
    chosen.removeIf(peer -> !demand.current().contains(peer) && defer(peer));
    for (String peer : chosen) {
      if (!demand.current().contains(peer) && drawn.add(peer) && !dryRun) {
        candidates.tree(constraints.storageClass()).enqueue(peer);
        candidates.space(peer).reserve(neededBytes(peer, constraints));
      }
    }
    return ordered(demand, chosen, pool);
  }

  private Selection select(Demand demand, Constraints constraints) {
    return new Selection(
        candidates, demand, constraints, drawn, busy, peer -> fits(peer, constraints));
  }

  private long neededBytes(String peer, Constraints constraints) {
    return candidates.space(peer).neededBytes(root, constraints.bytes());
  }

  private boolean fits(String peer, Constraints constraints) {
    return candidates.space(peer).fits(neededBytes(peer, constraints));
  }

  /// Returns the disks of the peers that only lack the space for a new replica.
  private Stream<PeerSpace> tooSmall(Topology.Pool pool, Demand demand, Constraints constraints) {
    return pool.members().stream()
        .filter(peer -> candidates.isAlive(peer) && candidates.topology().isActive(peer))
        .filter(
            peer ->
                !demand.current().contains(peer)
                    && !drawn.contains(peer)
                    && !fits(peer, constraints))
        .map(candidates::space);
  }

  /// Awaits the peers of a tier that are down or not active. A tier can be full permanently, so new
  /// room starts no scan of all pins; the visits of misplaced pins use it.
  private void awaitTier(Topology.Pool pool, Set<String> chosen, @Nullable Tier tier) {
    Topology topology = candidates.topology();
    if (tier != null && !chosen.stream().allMatch(peer -> topology.isInTier(peer, tier))) {
      candidates.missAbsent(
          peer ->
              pool.inTier(tier).contains(peer)
                  && !(candidates.isAlive(peer) && topology.isActive(peer)),
          0);
    }
  }

  /// Returns all members of the tier. If too few of them can store the pin, or only degraded ones,
  /// other peers of the class provide its minimum.
  private List<String> allInTier(Topology.Pool pool, Demand demand, Constraints constraints) {
    Topology.Pool tier = pool.narrowed(constraints.tier(), demand.min());
    Set<String> peers = new LinkedHashSet<>(allMembers(tier, demand, constraints));
    Demand least =
        new Demand(
            demand.current(),
            demand.pinned(),
            demand.failed(),
            demand.min(),
            demand.min(),
            List.of(),
            false);
    Selection selection = select(least, constraints);
    List<String> usable = peers.stream().filter(selection::isUsable).toList();
    if (usable.size() < demand.min() || candidates.topology().areAllDegraded(usable)) {
      peers.addAll(allocate(least, constraints));
    }
    return List.copyOf(peers);
  }

  /// Includes the members that are down or full, whose placements wait. A member that is not active
  /// only keeps its placement.
  private List<String> allMembers(Topology.Pool pool, Demand demand, Constraints constraints) {
    Topology topology = candidates.topology();
    Set<String> current = Set.copyOf(demand.current());
    List<String> peers = new ArrayList<>();
    for (String peer : pool.members()) {
      if (current.contains(peer)
          || (constraints.improving() && topology.isActive(peer) && !defer(peer))) {
        peers.add(peer);
      }
    }
    candidates.missAbsent(
        peer -> !topology.isActive(peer) && pool.contains(peer) && !peers.contains(peer), 0);
    return checkLimit(peers);
  }

  private boolean defer(String peer) {
    boolean waits = !drawn.contains(peer) && busy.test(peer);
    if (waits) {
      deferred.add(peer);
    }
    return waits;
  }

  /// Returns the chosen peers, the first choice first, and then the lost ones.
  private List<String> ordered(Demand demand, Set<String> chosen, Topology.Pool pool) {
    if (demand.preferred().isEmpty() && demand.current().isEmpty()) {
      return List.copyOf(chosen);
    }

    Set<String> ordered = new LinkedHashSet<>();
    for (String peer : demand.preferred()) {
      if (chosen.contains(peer)) {
        ordered.add(peer);
      }
    }
    demand.current().stream().filter(chosen::contains).forEach(ordered::add);
    ordered.addAll(chosen);
    demand.current().stream()
        .filter(peer -> !candidates.isKept(peer) && pool.allows(peer))
        .forEach(ordered::add);
    return List.copyOf(ordered);
  }

  private static ProblemException notEnough(Demand demand, int present, int available) {
    int needed = demand.min() - present;
    int wanted = demand.max() - present;

    return new ProblemException(
        Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.NOT_ENOUGH_PEERS,
                "not enough peers to allocate CID. Needed at least: "
                    + needed
                    + ". Wanted at most: "
                    + wanted
                    + ". Available candidates: "
                    + available
                    + ". See logs for more info.")
            .with("needed", needed)
            .with("wanted", wanted)
            .with("available", available));
  }
}
