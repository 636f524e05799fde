package dev.pinfold.pins.tiers;

import dev.pinfold.model.Tier;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.hosts.PeerSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The peers of one tier and their totals, from the counters in memory.
///
/// @param tier null for the peers without a tier
/// @param eligible the number of peers that can receive replicas now
/// @param pinnedBytes the size of the stored replicas
/// @param pendingBytes the size of the queued and running fetches
public record TierSpace(
    @Nullable Tier tier,
    List<String> peers,
    int eligible,
    long pinnedBytes,
    long pendingBytes,
    long freeBytes) {

  /// Returns the three tiers, followed by the peers without one if there are any.
  public static List<TierSpace> list(Candidates candidates, Function<String, PeerSpace> spaces) {
    Topology topology = candidates.confirmations().topology();
    Set<String> rest = new TreeSet<>(topology.nodes().keySet());
    List<TierSpace> all = new ArrayList<>();
    for (Tier tier : Tier.values()) {
      List<String> peers = rest.stream().filter(peer -> topology.isInTier(peer, tier)).toList();
      peers.forEach(rest::remove);
      all.add(sum(tier, peers, candidates, spaces));
    }
    if (!rest.isEmpty()) {
      all.add(sum(null, List.copyOf(rest), candidates, spaces));
    }
    return all;
  }

  private static TierSpace sum(
      @Nullable Tier tier,
      List<String> peers,
      Candidates candidates,
      Function<String, PeerSpace> spaces) {
    List<PeerSpace> own = peers.stream().map(spaces).toList();
    return new TierSpace(
        tier,
        peers,
        (int) peers.stream().filter(candidates.eligible("")::contains).count(),
        own.stream().mapToLong(PeerSpace::pinnedBytes).sum(),
        own.stream().mapToLong(PeerSpace::pendingBytes).sum(),
        own.stream().mapToLong(space -> Math.max(0, space.freeBytes())).sum());
  }
}
