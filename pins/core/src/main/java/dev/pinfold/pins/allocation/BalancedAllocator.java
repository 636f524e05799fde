package dev.pinfold.pins.allocation;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Confirmations;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Allocates peers like IPFS Cluster's balanced allocator. It spreads copies evenly over the values
/// of the configured tags and prefers the peers with the most free space per queued pin.
///
/// It keeps a pin at its maximum replication factor:
///
/// 1. Lost peers count towards the maximum while the remaining peers meet the minimum. Below the
///    minimum, other peers take over.
/// 2. Lost peers stay allocated, so they still have their copies when they return. They are listed
///    last, so that their substitutes remain the first choices.
/// 3. A peer that has used up its attempts is replaced, at most as often as the maximum factor.
/// 4. Surplus peers are omitted. [dev.pinfold.pins.rules.SurplusRule] decides when they unpin.
///
/// An instance serves one command. Thread-safe.
public final class BalancedAllocator implements Allocator {

  /// The most peers for one pin: as many as a store can queue its work for.
  public static final int PEERS_OF_PIN_MAX = 1_000;

  private final Candidates candidates;

  /// Peers that were drawn for the command, in their order: asked again, it draws the same.
  private final List<String> drawn = new ArrayList<>();

  private Candidates.@Nullable Draw draw;

  public BalancedAllocator(Candidates candidates) {
    this.candidates = candidates;
  }

  @Override
  public List<String> everyone() {
    List<String> everyone = candidates.everyone();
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
  public List<String> allocate(Demand demand) {
    List<String> current = demand.current();
    List<String> present = new ArrayList<>();
    int away = 0;
    for (String peer : current) {
      if (!demand.failed().contains(peer)) {
        if (candidates.isKept(peer)) {
          present.add(peer);
        } else {
          away++;
        }
      }
    }
    int counted = present.size() < demand.min() ? 0 : away;
    Set<String> chosen = firstChoices(demand, present);
    int room = Math.min(demand.max() - counted, PEERS_OF_PIN_MAX) - chosen.size();
    if (demand.failed().size() <= demand.max()) {
      draw(chosen, current, room);
    }
    if (demand.strict() && chosen.size() + counted < demand.min()) {
      throw notEnough(demand, present.size());
    }
    if (chosen.size() + counted < demand.max()) {
      candidates.missAbsent();
    }
    return ordered(demand, chosen);
  }

  /// Preferred peers, then those that hold the pin, then its others.
  private Set<String> firstChoices(Demand demand, List<String> present) {
    Set<String> chosen = new LinkedHashSet<>();
    for (String peer : demand.preferred()) {
      if (present.contains(peer) && (demand.pinned().contains(peer) || candidates.isAlive(peer))) {
        add(chosen, peer, demand.max());
      }
    }
    for (String peer : demand.preferred()) {
      if (candidates.canTake(peer) && !demand.current().contains(peer)) {
        add(chosen, peer, demand.max());
      }
    }
    for (String peer : present) {
      if (demand.pinned().contains(peer)) {
        add(chosen, peer, demand.max());
      }
    }
    for (String peer : present) {
      add(chosen, peer, demand.max());
    }
    return chosen;
  }

  private static void add(Set<String> chosen, String peer, int max) {
    if (chosen.size() < max) {
      chosen.add(peer);
    }
  }

  /// Adds up to `count` candidates that the pin is not on.
  private synchronized void draw(Set<String> chosen, List<String> current, int count) {
    int left = count;
    for (int i = 0; left > 0; i++) {
      if (i == drawn.size()) {
        if (draw == null) {
          draw = candidates.draw();
        }
        String next = draw.next();
        if (next == null) {
          return;
        }
        drawn.add(next);
      }
      String peer = drawn.get(i);
      if (!current.contains(peer) && chosen.add(peer)) {
        left--;
      }
    }
  }

  /// Returns the chosen peers, the first choice first, and then the lost ones.
  private List<String> ordered(Demand demand, Set<String> chosen) {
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
    demand.current().stream().filter(peer -> !candidates.isKept(peer)).forEach(ordered::add);
    return List.copyOf(ordered);
  }

  private ProblemException notEnough(Demand demand, int present) {
    int needed = demand.min() - present;
    int wanted = demand.max() - present;
    int available = candidates.countWithout(new HashSet<>(demand.current()));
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
