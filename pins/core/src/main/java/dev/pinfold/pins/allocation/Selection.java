package dev.pinfold.pins.allocation;

import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Spread;
import dev.pinfold.pins.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Selects the peers for one storage class of one pin, without side effects.
///
/// Preferred peers come first. Each further step picks the peer with the best [Spread]. Among
/// equals the order is: holders, other assigned peers, hints, the source of a directed move, new
/// peers. An assigned peer thus yields only to a strictly better one, so the result is stable.
/// Of two peers with the same spread, one in the pin's tier is strictly better.
final class Selection {

  /// The upper limit of [Allocator.Constraints#excused].
  private static final int EXCUSED_MAX = 8;

  private final Candidates candidates;
  private final Allocator.Demand demand;
  private final Allocator.Constraints constraints;
  private final Collection<String> drawn;
  private final Predicate<String> busy;
  private final Predicate<String> fits;
  private final Topology.Pool pool;
  private final DomainTree tree;

  private final Spread spread = new Spread();
  private final Set<String> chosen = new LinkedHashSet<>();

  /// The assigned peers that can keep the pin, holders first.
  private final List<String> present = new ArrayList<>();

  /// The number of lost peers that count towards the maximum.
  private final int lostCounted;

  /// @param drawn the peers that earlier attempts of the command have added
  /// @param busy selects the new peers to choose only if no other has as good a spread
  /// @param fits selects the peers that have space for the blocks which they lack
  Selection(
      Candidates candidates,
      Allocator.Demand demand,
      Allocator.Constraints constraints,
      Collection<String> drawn,
      Predicate<String> busy,
      Predicate<String> fits) {
    this.fits = fits;
    this.candidates = candidates;
    this.demand = demand;
    this.constraints = constraints;
    this.drawn = drawn;
    this.busy = busy;
    this.pool = candidates.topology().pool(constraints.storageClass());
    this.tree = candidates.tree(constraints.storageClass());
    int lost = 0;
    boolean evacuating = false;
    for (String peer : demand.current()) {
      if (!pool.allows(peer)) {
        evacuating = true;
      } else if (!demand.failed().contains(peer)) {
        if (!candidates.isKept(peer)) {
          // A peer that has never joined cannot return with a replica.
          lost += candidates.topology().nodes().containsKey(peer) ? 1 : 0;
        } else {
          present.add(peer);
        }
      }
    }
    present.sort(Comparator.comparing(peer -> !demand.pinned().contains(peer)));
    // A lost peer cannot justify the release of a replica that has to leave.
    this.lostCounted = evacuating || assigned() < demand.min() ? 0 : lost;
  }

  int assigned() {
    return present.size();
  }

  int lostCounted() {
    return lostCounted;
  }

  /// Counts the eligible peers that the pin is not on.
  int available() {
    return (int) tree.peers().stream().filter(this::canReceive).count();
  }

  /// Returns the chosen peers. Call it once.
  Set<String> choose() {
    int max = Math.min(demand.max(), BalancedAllocator.PEERS_OF_PIN_MAX);
    boolean mayAdd =
        demand.failed().stream().filter(pool::allows).count()
            <= max + Math.min(constraints.excused(), EXCUSED_MAX);
    if (candidates.topology().hasDegraded()) {
      addOneUndegraded(mayAdd && constraints.improving());
    }
    addPreferred(max);
    int target = Math.min(max, Math.max(assigned() + added(), max - lostCounted));
    while (chosen.size() < target) {
      String next = next(mayAdd && (constraints.improving() || present.size() + added() < target));
      if (next == null) {
        break;
      }
      add(next, target);
    }

    return chosen;
  }

  private void addPreferred(int limit) {
    for (String peer : demand.preferred()) {
      if (present.contains(peer) && (demand.pinned().contains(peer) || candidates.isAlive(peer))) {
        add(peer, limit);
      }
    }
    for (String peer : demand.preferred()) {
      if (canReceive(peer)) {
        add(peer, limit);
      }
    }
  }

  /// Makes the first choice without the peers whose ZFS pools are degraded, so that they do not
  /// have all replicas. They compete for the other replicas as usual.
  private void addOneUndegraded(boolean mayAdd) {
    List<String> all = List.copyOf(present);
    if (present.removeIf(candidates.topology()::isDegraded)) {
      addPreferred(1);
      String first = chosen.isEmpty() ? next(mayAdd) : null;
      if (first != null) {
        add(first, 1);
      }
      present.clear();
      present.addAll(all);
    }
  }

  private int added() {
    int count = 0;
    for (String peer : chosen) {
      count += present.contains(peer) ? 0 : 1;
    }
    return count;
  }

  private void add(String peer, int limit) {
    if (chosen.size() < limit && chosen.add(peer)) {
      spread.add(pool.path(peer));
    }
  }

  private @Nullable String next(boolean mayAdd) {
    String leaving = constraints.leaving();
    String best = best(null, present, peer -> !peer.equals(leaving));
    if (mayAdd) {
      best = best(best, constraints.hints(), this::canReceive);
    }
    best = best(best, present, peer -> peer.equals(leaving));
    if (mayAdd) {
      best = best(best, drawn, this::canReceive);
      if (constraints.tier() != null && (best == null || !isInTier(best) || !isVacant(best))) {
        best = search(best, busy.negate().and(this::isInTier));
        best = search(best, busy.and(this::isInTier));
      }
      best = isVacant(best) ? best : search(best, busy.negate());
      best = isVacant(best) ? best : search(best, busy);
    }
    return best;
  }

  private @Nullable String best(
      @Nullable String leader, Collection<String> peers, Predicate<String> usable) {
    String best = leader;
    for (String peer : peers) {
      if (!chosen.contains(peer) && usable.test(peer) && beats(peer, best)) {
        best = peer;
      }
    }
    return best;
  }

  private @Nullable String search(@Nullable String leader, Predicate<String> usable) {

    String found =
        tree.best(spread, peer -> usable.test(peer) && !chosen.contains(peer) && canReceive(peer));
    return found != null && beats(found, leader) ? found : leader;
  }

  private boolean beats(String peer, @Nullable String other) {
    if (other == null) {
      return true;
    }
    int order = spread.compare(pool.path(peer), pool.path(other));
    return order < 0 || (order == 0 && isInTier(peer) && !isInTier(other));
  }

  private boolean isVacant(@Nullable String peer) {
    return peer != null && spread.isVacant(pool.path(peer));
  }

  private boolean isInTier(String peer) {
    return candidates.topology().isInTier(peer, constraints.tier());
  }

  /// Returns whether a peer keeps the pin or can receive it now.
  boolean isUsable(String peer) {
    return present.contains(peer) || canReceive(peer);
  }

  private boolean canReceive(String peer) {
    return tree.peers().contains(peer)
        && !demand.current().contains(peer)
        && (drawn.contains(peer) || fits.test(peer));
  }
}
