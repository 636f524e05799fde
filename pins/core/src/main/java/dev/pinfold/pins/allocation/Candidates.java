package dev.pinfold.pins.allocation;

import dev.pinfold.model.Tier;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.hosts.PeerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// A snapshot of the peers for allocation. A peer is eligible for a storage class if it is up,
/// active and not full, and has the tags of the class and of `allocate-by`.
///
/// Thread-safe.
public final class Candidates {

  /// A peer that cannot accept pins.
  ///
  /// @param full true if it lacks disk space; false if it is down or not active
  /// @param bytes the room that a full peer needs
  public record Absence(String peer, boolean full, long bytes) {}

  private final Confirmations confirmations;
  private final Predicate<String> kept;
  private final Function<String, AtomicLong> queue;
  private final Function<String, PeerSpace> spaces;
  private final Consumer<List<Absence>> missing;
  private final Set<String> alive = new HashSet<>();
  private final List<PeerView> able = new ArrayList<>();
  private final List<Absence> absent = new ArrayList<>();
  private final Map<String, DomainTree> trees = new ConcurrentHashMap<>();

  /// @param alive the peers whose agent and daemon are up
  /// @param eligible tests whether the configuration allows a peer to be chosen
  /// @param kept tests whether a peer keeps its pins, because it is not lost or is expected to join
  /// @param queue returns a peer's number of queued pins
  /// @param missing receives the absent peers that would have improved an allocation
  public Candidates(
      Collection<? extends PeerView> alive,
      Confirmations confirmations,
      Predicate<String> eligible,
      Predicate<String> kept,
      Function<String, AtomicLong> queue,
      Function<String, PeerSpace> spaces,
      Consumer<List<Absence>> missing) {
    this.confirmations = confirmations;
    this.kept = kept;
    this.queue = queue;
    this.spaces = spaces;
    this.missing = missing;
    Topology topology = confirmations.topology();
    for (PeerView peer : alive) {
      String id = peer.id();
      this.alive.add(id);
      if (eligible.test(id) && topology.isActive(id) && !topology.isFull(id)) {
        able.add(peer);
      }
    }
    topology
        .nodes()
        .forEach(
            (id, node) -> {
              boolean away = !this.alive.contains(id) || !node.active();
              if (away || node.full()) {
                absent.add(new Absence(id, !away, 0));
              }
            });
  }

  public Confirmations confirmations() {
    return confirmations;
  }

  Topology topology() {
    return confirmations.topology();
  }

  public PeerSpace space(String peer) {
    return spaces.apply(peer);
  }

  public boolean isKept(String peer) {
    return kept.test(peer);
  }

  boolean isAlive(String peer) {
    return alive.contains(peer);
  }

  /// Returns the peers that can receive new replicas of a class.
  public Set<String> eligible(String storageClass) {
    return Collections.unmodifiableSet(tree(storageClass).peers());
  }

  /// Counts the peers of a tier that can receive new replicas.
  public int countEligible(Tier tier) {
    return (int) eligible("").stream().filter(peer -> topology().isInTier(peer, tier)).count();
  }

  DomainTree tree(String storageClass) {
    return trees.computeIfAbsent(
        storageClass,
        name -> {
          Topology.Pool pool = topology().pool(name);
          return new DomainTree(
              pool,
              able.stream().filter(peer -> pool.tagged().contains(peer.id())).toList(),
              queue);
        });
  }

  /// Reports the absent or too small peers that a pin needs, so that their return revisits it.
  void missAbsent(Predicate<String> useful, long bytes) {
    List<Absence> missed = new ArrayList<>(absent);
    for (int i = 0; bytes > 0 && i < able.size(); i++) {
      String peer = able.get(i).id();
      if (!space(peer).fits(bytes)) {
        missed.add(new Absence(peer, true, bytes));
      }
    }
    missed.removeIf(absence -> !useful.test(absence.peer()));
    missing.accept(missed);
  }

  /// Records that a request was refused although some peers would accept it with an empty disk.
  /// That
  /// starts their scheduled garbage collection.
  void refuse(Predicate<String> useful, long bytes) {
    for (PeerView peer : able) {
      PeerSpace space = space(peer.id());
      if (useful.test(peer.id()) && !space.fits(bytes) && bytes <= space.capacityBytes()) {
        space.reject(peer.seen());
      }
    }
  }
}
