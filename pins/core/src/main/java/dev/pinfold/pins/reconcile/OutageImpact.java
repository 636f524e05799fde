package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Replica;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.health.PinHealth;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One page of the pins that would lack replicas without some peers. It reads only their pins.
///
/// @param unavailable the pins that would have no live replica
/// @param underReplicated the number of other pins that would be below their minimum
/// @param next the token of the next page; null on the last page
public record OutageImpact(List<Cid> unavailable, long underReplicated, @Nullable String next) {

  private static final int PAGE = 500;
  private static final int PAGES_MAX = 100;

  /// Reads one page.
  ///
  /// @param counted the peers whose replicas count now
  /// @param token the previous page's token for the same peers, or null
  /// @throws IllegalArgumentException if the token names another peer
  public static OutageImpact of(
      PinStore store,
      List<String> peers,
      Set<String> counted,
      Topology topology,
      @Nullable String token) {
    String[] position = (token == null ? peers.getFirst() : token).split("/", 2);
    int index = peers.indexOf(position[0]);
    if (index < 0) {
      throw new IllegalArgumentException("the token belongs to another peer");
    }
    String after = position.length > 1 ? position[1] : null;
    Set<String> remaining = new HashSet<>(counted);
    peers.forEach(remaining::remove);
    List<Cid> unavailable = new ArrayList<>();
    long underReplicated = 0;
    for (int i = 0; i < PAGES_MAX && unavailable.size() <= PAGE; i++) {
      String peer = peers.get(index);
      PinStore.PinPage page =
          store.placed(
              peer, PinDigests.allBuckets(), after == null ? null : Cid.parse(after), PAGE);
      for (Pin pin : page.pins()) {
        Replicas replicas = Replicas.of(pin);
        if (!isFirst(peer, peers, replicas)) {
          continue;
        }
        if (Assessment.of(replicas, counted::contains, topology).dependsOn(peers::contains)) {
          unavailable.add(pin.cid());
        } else if (PinHealth.of(replicas, remaining::contains, topology)
            == PinHealth.UNDER_REPLICATED) {
          underReplicated++;
        }
      }
      after = page.next();
      if (after == null && ++index == peers.size()) {
        return new OutageImpact(unavailable, underReplicated, null);
      }
    }
    return new OutageImpact(
        unavailable, underReplicated, peers.get(index) + (after == null ? "" : "/" + after));
  }

  /// A pin on several of the peers counts once.
  private static boolean isFirst(String peer, List<String> peers, Replicas replicas) {
    return replicas.all().stream()
        .filter(each -> each.isPinned() || each.partial())
        .map(Replica::peer)
        .filter(peers::contains)
        .limit(1)
        .anyMatch(peer::equals);
  }
}
