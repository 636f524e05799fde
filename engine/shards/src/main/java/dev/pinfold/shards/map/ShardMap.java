package dev.pinfold.shards.map;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.SlotHash;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The directory's records at some epoch. Every node and client has one, and asks nobody on the way
/// of a request.
///
/// Safe for use by many threads. Who needs several answers of one epoch synchronizes on it; it is
/// notified of each amendment.
public final class ShardMap {
  /// Who has missed more amendments is given the whole map.
  private static final int RECENT_MAX = 1_000;

  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<Integer, Shard> shards = new LinkedHashMap<>();
  private final NavigableMap<Integer, Shard> byFirstSlot = new TreeMap<>();
  private final Map<String, Map<Integer, Shard>> byNode = new HashMap<>();
  private final Map<Long, Transfer> transfers = new LinkedHashMap<>();
  private final Map<Integer, Transfer> transferOf = new HashMap<>();
  private final Map<Integer, Listing> listings = new TreeMap<>();
  private final Map<String, Listing> byName = new HashMap<>();
  private final ArrayDeque<Amendment> recent = new ArrayDeque<>();
  private Header header = Header.NONE;
  private @Nullable SlotHash hash;

  /// Applies an amendment, unless it has it, or lacks one before it.
  ///
  /// @throws ProblemException `format_newer`
  public synchronized void apply(Amendment amendment) {
    Header next = amendment.header();
    if (next.format() > Header.FORMAT) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              "format_newer",
              "the shards have format " + next.format() + ": use a newer Pinfold"));
    }
    if (next.epoch() <= header.epoch()
        || (!amendment.whole() && next.epoch() != header.epoch() + 1)) {
      return;
    }
    if (amendment.whole()) {
      Stream.of(nodes, shards, byFirstSlot, byNode, transfers, transferOf, listings, byName)
          .forEach(Map::clear);
      recent.clear();
      hash = SlotHash.of(HexFormat.of().parseHex(next.key()));
    } else {
      recent.add(amendment);
      if (recent.size() > RECENT_MAX) {
        recent.remove();
      }
    }
    header = next;
    amendment.removed().nodes().forEach(nodes::remove);
    amendment.nodes().forEach(node -> nodes.put(node.name(), node));
    amendment.removed().shards().forEach(id -> unlist(shards.remove(id)));
    amendment.shards().forEach(shard -> unlist(shards.put(shard.id(), shard)));
    amendment.shards().forEach(this::list);
    for (long id : amendment.removed().transfers()) {
      Transfer gone = Objects.requireNonNull(transfers.remove(id));
      transferOf.remove(gone.source());
      transferOf.remove(gone.target());
    }
    for (Transfer transfer : amendment.transfers()) {
      transfers.put(transfer.id(), transfer);
      transferOf.put(transfer.source(), transfer);
      transferOf.put(transfer.target(), transfer);
    }
    amendment.removed().listings().forEach(number -> unname(listings.remove(number)));
    for (Listing listing : amendment.listings()) {
      unname(listings.put(listing.number(), listing));
      byName.put(listing.name(), listing);
    }
    notifyAll();
  }

  private void unname(@Nullable Listing listing) {
    if (listing != null) {
      byName.remove(listing.name());
    }
  }

  private void unlist(@Nullable Shard shard) {
    if (shard != null) {
      byFirstSlot.remove(shard.slots().from(), shard);
      shard.copies().forEach(copy -> held(copy.node()).remove(shard.id()));
    }
  }

  private void list(Shard shard) {
    if (!shard.slots().isEmpty()) {
      byFirstSlot.put(shard.slots().from(), shard);
    }
    shard.copies().forEach(copy -> held(copy.node()).put(shard.id(), shard));
  }

  private Map<Integer, Shard> held(String node) {
    return byNode.computeIfAbsent(node, _ -> new TreeMap<>());
  }

  /// What brings a map of an earlier epoch up to this one.
  public synchronized List<Amendment> since(long epoch) {
    if (epoch >= header.epoch()) {
      return List.of();
    }
    return header.epoch() - epoch > recent.size()
        ? List.of(whole())
        : recent.stream().filter(each -> each.header().epoch() > epoch).toList();
  }

  public synchronized Amendment whole() {
    return new Amendment(
        true, header, nodes(), shards(), transfers(), listings(), Amendment.Removed.NONE);
  }

  /// Waits until it is behind an epoch, or for so long.
  public synchronized void awaitAfter(long epoch, Duration patience) throws InterruptedException {
    long end = System.nanoTime() + patience.toNanos();
    while (header.epoch() <= epoch && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }

  public synchronized Header header() {
    return header;
  }

  /// 0 while it is empty.
  public long epoch() {
    return header().epoch();
  }

  public synchronized SlotHash hash() {
    if (hash == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              "shard_unavailable",
              "this node has not found its cluster yet"));
    }
    return hash;
  }

  public int slot(String id) {
    return hash().slot(id.getBytes(UTF_8));
  }

  /// By name.
  public synchronized List<Node> nodes() {
    return List.copyOf(nodes.values());
  }

  public synchronized @Nullable Node node(String name) {
    return nodes.get(name);
  }

  /// All, with the directory.
  public synchronized List<Shard> shards() {
    return List.copyOf(shards.values());
  }

  /// Those that have slots, in their order; none before the cluster has begun.
  public synchronized List<Shard> owners() {
    return List.copyOf(byFirstSlot.values());
  }

  public synchronized @Nullable Shard shard(int id) {
    return shards.get(id);
  }

  /// Those with a copy on a node.
  public synchronized List<Shard> shardsOn(String node) {
    return List.copyOf(held(node).values());
  }

  /// The routes to the owners of some slots, or of all, in the order of the slots; null before the
  /// cluster has begun.
  public synchronized @Nullable List<Route> routes(@Nullable Set<Integer> slots) {
    if (byFirstSlot.isEmpty()) {
      return null;
    }
    Stream<Shard> owners =
        slots == null
            ? byFirstSlot.values().stream()
            : slots.stream().sorted().map(slot -> byFirstSlot.floorEntry(slot).getValue());
    return owners
        .map(shard -> new Route(shard.id(), shard.slots(), header.catalog()))
        .distinct()
        .toList();
  }

  public synchronized List<Transfer> transfers() {
    return List.copyOf(transfers.values());
  }

  public synchronized @Nullable Transfer transfer(long id) {
    return transfers.get(id);
  }

  /// That in which a shard has part.
  public synchronized @Nullable Transfer transferOf(int shard) {
    return transferOf.get(shard);
  }

  /// Null if there is no such shard.
  public synchronized @Nullable Orders orders(int id) {
    Shard shard = shards.get(id);
    return shard == null
        ? null
        : new Orders(header.epoch(), header.catalog(), shard, transferOf.get(id));
  }

  /// By number.
  public synchronized List<Listing> listings() {
    return List.copyOf(listings.values());
  }

  public synchronized @Nullable Listing listing(String name) {
    return byName.get(name);
  }

  public synchronized @Nullable Listing listing(int number) {
    return listings.get(number);
  }

  /// Whether there was such a collection, and is no more.
  public synchronized boolean isDropped(int number) {
    return number <= header.lastListing() && !listings.containsKey(number);
  }
}
