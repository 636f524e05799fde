package dev.pinfold.pins.allocation;

import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.hosts.PeerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A snapshot of the peers for allocation. The eligible peers are the leaves of a tree with one
/// level per balancing tag. A peer is not eligible if it has no free space or lacks one of the
/// tags.
///
/// Thread-safe.
public final class Candidates {

  /// The most shares that a draw compares at each level: those with the most free space.
  private static final int COMPARED_MAX = 64;

  private final List<String> everyone;

  private final Predicate<String> kept;

  private final Set<String> alive = new HashSet<>();
  private final Set<String> able = new HashSet<>();
  private final List<Absence> absent;
  private final Consumer<List<Absence>> missing;
  private final Share root;
  private final Confirmations confirmations;

  /// @param tags the tags to balance over, most important first
  /// @param alive the peers whose agent and daemon are up
  /// @param eligible tests whether the operator allows a peer to be chosen
  /// @param kept tests whether a peer keeps its pins, because it is not lost or is expected to join
  /// @param queue returns a peer's number of queued pins
  /// @param missing receives the unavailable and full peers when a pin gets too few peers
  public Candidates(
      List<String> tags,
      Collection<String> everyone,
      Collection<? extends PeerView> alive,
      Confirmations confirmations,
      Predicate<String> eligible,
      Predicate<String> kept,
      Function<String, AtomicLong> queue,
      Consumer<List<Absence>> missing) {
    this.everyone = everyone.stream().sorted().toList();
    this.kept = kept;
    this.confirmations = confirmations;
    List<PeerView> able = new ArrayList<>();
    for (PeerView peer : alive) {
      this.alive.add(peer.id());
      if (eligible.test(peer.id())
          && peer.freeBytes() != 0
          && peer.tags().keySet().containsAll(tags)) {
        able.add(peer);
        this.able.add(peer.id());
      }
    }
    List<Absence> absent = new ArrayList<>();
    this.everyone.stream()
        .filter(peer -> !this.alive.contains(peer))
        .forEach(peer -> absent.add(new Absence(peer, false)));
    alive.stream()
        .filter(peer -> peer.freeBytes() == 0)
        .forEach(peer -> absent.add(new Absence(peer.id(), true)));
    this.absent = List.copyOf(absent);
    this.missing = missing;
    // A peer that does not tell its room has its share, as one with the least.
    long least =
        able.stream().mapToLong(PeerView::freeBytes).filter(free -> free > 0).min().orElse(1);
    this.root = share(tags, able, least, queue);
  }

  /// A peer that cannot accept pins.
  ///
  /// @param full true if it has no free space; false if its agent or daemon is down
  public record Absence(String peer, boolean full) {}

  /// A peer, or the peers with one value of a tag.
  private static final class Share {
    private final @Nullable String peer;
    private final List<Share> parts;
    private final int size;
    private final double free;

    /// Pins that wait, with those that were drawn since.
    private final AtomicLong queue;

    Share(String peer, double free, AtomicLong queue) {
      this.peer = peer;
      this.parts = List.of();
      this.size = 1;
      this.free = free;
      this.queue = queue;
    }

    Share(List<Share> parts) {
      this.peer = null;
      this.parts = parts;
      this.size = parts.stream().mapToInt(part -> part.size).sum();
      this.free = parts.stream().mapToDouble(part -> part.free).sum();
      this.queue = new AtomicLong(parts.stream().mapToLong(part -> part.queue.get()).sum());
    }

    double freeForEach() {
      return free / (1 + queue.get());
    }
  }

  private static Share share(
      List<String> tags, List<PeerView> peers, long least, Function<String, AtomicLong> queue) {
    List<Share> parts = new ArrayList<>();
    if (tags.isEmpty()) {
      peers.stream()
          .sorted(Comparator.comparing(PeerView::id))
          .forEach(
              peer -> {
                double free = peer.freeBytes() < 0 ? least : peer.freeBytes();
                parts.add(new Share(peer.id(), free, queue.apply(peer.id())));
              });
    } else {
      Map<String, List<PeerView>> byValue = new TreeMap<>();
      for (PeerView peer : peers) {
        byValue
            .computeIfAbsent(peer.tags().getOrDefault(tags.getFirst(), ""), _ -> new ArrayList<>())
            .add(peer);
      }
      byValue
          .values()
          .forEach(some -> parts.add(share(tags.subList(1, tags.size()), some, least, queue)));
    }
    // Queues grow meanwhile, which a sort must not see.
    Map<Share, Double> weights = new HashMap<>();
    parts.forEach(part -> weights.put(part, part.freeForEach()));
    parts.sort(Comparator.comparing(weights::get, Comparator.reverseOrder()));
    return new Share(parts);
  }

  /// All peers that are known, by id.
  public List<String> everyone() {
    return everyone;
  }

  public Confirmations confirmations() {
    return confirmations;
  }

  boolean isKept(String peer) {
    return kept.test(peer);
  }

  boolean isAlive(String peer) {
    return alive.contains(peer);
  }

  boolean canTake(String peer) {
    return able.contains(peer);
  }

  /// Notes that a pin is not on as many peers as it should be: those that cannot take it now might.
  void missAbsent() {
    if (!absent.isEmpty()) {
      missing.accept(absent);
    }
  }

  int countWithout(Set<String> some) {
    return (int) able.stream().filter(peer -> !some.contains(peer)).count();
  }

  Draw draw() {
    return new Draw();
  }

  /// Draws peers for one pin. Used by one thread at a time.
  final class Draw {

    /// The number of peers drawn from each share.
    private final Map<Share, Integer> taken = new HashMap<>();

    /// The next peer, or null if all have been drawn. It counts as handed one pin more.
    @Nullable String next() {
      if (taken.getOrDefault(root, 0) == root.size) {
        return null;
      }
      Share share = root;
      take(share);
      while (share.peer == null) {
        share = next(share);
        take(share);
      }
      return share.peer;
    }

    private void take(Share share) {
      taken.merge(share, 1, Integer::sum);
      share.queue.incrementAndGet();
    }

    /// The part that has given the fewest peers, and of those the one with the most free space for
    /// each pin.
    private Share next(Share share) {
      Share best = null;
      int fewest = 0;
      int compared = 0;
      for (Share part : share.parts) {
        int given = taken.getOrDefault(part, 0);
        if (given == part.size) {
          continue;
        }
        if (best == null
            || given < fewest
            || (given == fewest && part.freeForEach() > best.freeForEach())) {
          best = part;
          fewest = given;
        }
        if (++compared == COMPARED_MAX) {
          break;
        }
      }
      if (best == null) {
        throw new IllegalStateException("a share has remaining peers, but none of its parts does");
      }
      return best;
    }
  }
}
