package dev.pinfold.pins.allocation;

import dev.pinfold.pins.Spread;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.hosts.PeerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The eligible peers of one storage class, as the leaves of a tree with one level per
/// `allocate-by` tag. Thread-safe.
final class DomainTree {

  /// The most shares that a search compares at one level once it has found a vacant one.
  private static final int COMPARED_MAX = 64;

  /// A peer, or a failure domain.
  ///
  /// @param parts empty for a peer
  /// @param queue the pins that wait, including those that were assigned since the last count
  private record Share(String name, List<Share> parts, double free, AtomicLong queue) {

    double freePerPin() {
      return free / (1 + queue.get());
    }
  }

  private final Topology.Pool pool;
  private final Map<String, Share> leaves = new HashMap<>();
  private final Map<String, Share> domains = new HashMap<>();
  private final List<Share> top;

  DomainTree(Topology.Pool pool, List<PeerView> peers, Function<String, AtomicLong> queue) {
    this.pool = pool;
    // A peer with unknown free space counts like the one with the least.
    long least =
        peers.stream().mapToLong(PeerView::freeBytes).filter(free -> free > 0).min().orElse(1);
    for (PeerView peer : peers) {
      double free = peer.freeBytes() < 0 ? least : peer.freeBytes();
      leaves.put(peer.id(), new Share(peer.id(), List.of(), free, queue.apply(peer.id())));
    }
    this.top = group(leaves.values(), 0);
  }

  private List<Share> group(Collection<Share> peers, int level) {
    List<Share> shares = new ArrayList<>();
    Map<String, List<Share>> byDomain = new HashMap<>();
    for (Share peer : peers) {
      List<String> path = pool.path(peer.name());
      (level == path.size()
              ? shares
              : byDomain.computeIfAbsent(path.get(level), _ -> new ArrayList<>()))
          .add(peer);
    }
    byDomain.forEach(
        (name, members) -> {
          Share domain =
              new Share(
                  name,
                  group(members, level + 1),
                  members.stream().mapToDouble(Share::free).sum(),
                  new AtomicLong(members.stream().mapToLong(peer -> peer.queue().get()).sum()));
          domains.put(name, domain);
          shares.add(domain);
        });
    // Queues grow meanwhile, which a sort must not see.
    Map<String, Double> weights = new HashMap<>();
    shares.forEach(share -> weights.put(share.name(), share.freePerPin()));
    shares.sort(
        Comparator.comparingDouble((Share share) -> -weights.getOrDefault(share.name(), 0.0))
            .thenComparing(Share::name));
    return shares;
  }

  Set<String> peers() {
    return leaves.keySet();
  }

  /// Returns the usable peer with the best spread, or null. Among equals, it descends to the most
  /// free space per queued pin.
  @Nullable String best(Spread spread, Predicate<String> usable) {
    return best(top, spread, usable);
  }

  private @Nullable String best(List<Share> shares, Spread spread, Predicate<String> usable) {
    String best = null;
    double bestWeight = 0;
    boolean vacant = false;
    int compared = 0;
    for (Share share : shares) {
      double weight = share.freePerPin();
      if (vacant && ++compared == COMPARED_MAX) {
        break;
      }
      if (vacant && weight <= bestWeight) {
        continue;
      }
      boolean leaf = share.parts().isEmpty();
      String peer = leaf ? share.name() : best(share.parts(), spread, usable);
      if (peer == null || (leaf && !usable.test(peer))) {
        continue;
      }
      int order = best == null ? -1 : spread.compare(pool.path(peer), pool.path(best));
      if (order < 0 || (order == 0 && weight > bestWeight)) {
        best = peer;
        bestWeight = weight;
        vacant = leaf || spread.count(share.name()) == 0;
      }
    }
    return best;
  }

  /// Counts one more queued pin for an eligible peer and its domains.
  void enqueue(String peer) {
    Objects.requireNonNull(leaves.get(peer)).queue().incrementAndGet();
    for (String domain : pool.path(peer)) {
      Objects.requireNonNull(domains.get(domain)).queue().incrementAndGet();
    }
  }
}
