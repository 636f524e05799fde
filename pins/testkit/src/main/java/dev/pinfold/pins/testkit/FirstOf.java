package dev.pinfold.pins.testkit;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Allocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// An allocator that keeps a pin's current peers, then adds preferred peers, then others in list
/// order. It replaces peers that have used up their attempts. If there are too few peers, it leaves
/// the allocation unchanged.
record FirstOf(List<String> peers) implements Allocator {

  @Override
  public List<String> allocate(Demand demand) {
    List<String> chosen = new ArrayList<>();
    add(chosen, demand.current(), demand, demand.failed());
    add(chosen, demand.preferred(), demand, demand.failed());
    add(chosen, peers, demand, demand.failed());
    add(chosen, demand.current(), demand, Set.of());
    if (demand.strict() && chosen.size() < demand.min()) {
      throw new ProblemException(
          Problem.of(Problem.Kind.UNAVAILABLE, "not_enough_peers", "not enough peers"));
    }
    if (chosen.size() < demand.min()) {
      chosen.clear();
      chosen.addAll(demand.current());
    }
    return chosen;
  }

  private void add(List<String> chosen, List<String> more, Demand demand, Set<String> without) {
    for (String peer : more) {
      if (chosen.size() < demand.max()
          && peers.contains(peer)
          && !chosen.contains(peer)
          && !without.contains(peer)) {
        chosen.add(peer);
      }
    }
  }

  @Override
  public List<String> everyone() {
    return peers;
  }
}
