package dev.pinfold.shards.map;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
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

/// An in-memory copy of the directory's records at one epoch. Every node and client has one, so
/// routing a request needs no remote lookup.
///
/// Safe for use by many threads. Synchronize on the map to make several calls at the same epoch.
/// Its monitor is notified after each update.
public final class ShardMap {
  /// The number of recent updates kept. A peer that has missed more receives the complete map.
  private static final int RECENT_MAX = 1_000;

  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<Integer, Shard> shards = new LinkedHashMap<>();
  private final NavigableMap<Integer, Shard> byFirstSlot = new TreeMap<>();
  private final Map<String, Map<Integer, Shard>> byNode = new HashMap<>();
  private final Map<Long, Transfer> transfers = new LinkedHashMap<>();
  private final Map<Integer, Transfer> transferOf = new HashMap<>();
  private final Map<Integer, CollectionInfo> listings = new TreeMap<>();
  private final Map<String, CollectionInfo> byName = new HashMap<>();
  private final ArrayDeque<MapUpdate> recent = new ArrayDeque<>();
  private Header header = Header.NONE;
  private @Nullable SlotHash hash;

  /// Applies an update. Ignores it if it was already applied or if an earlier update is missing.
  ///
  /// @throws ProblemException `format_newer`
  public synchronized void apply(MapUpdate update) {
    Header next = update.header();
    if (next.format() > Header.FORMAT_WITH_REGIONS) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.FORMAT_NEWER,
              "the cluster uses shard format "
                  + next.format()
                  + ", which this version cannot read: upgrade Pinfold"));
    }
    if (next.epoch() <= header.epoch() || (!update.whole() && next.epoch() != header.epoch() + 1)) {
      return;
    }
    if (update.whole()) {
      Stream.of(nodes, shards, byFirstSlot, byNode, transfers, transferOf, listings, byName)
          .forEach(Map::clear);
      recent.clear();
      hash = SlotHash.of(HexFormat.of().parseHex(next.key()));
    } else {
      recent.add(update);
      if (recent.size() > RECENT_MAX) {
        recent.remove();
      }
    }
    header = next.inFormat(Header.FORMAT);
    update.removed().nodes().forEach(nodes::remove);
    update.nodes().forEach(node -> nodes.put(node.name(), node));
    update.removed().shards().forEach(id -> unlist(shards.remove(id)));
    update.shards().forEach(shard -> unlist(shards.put(shard.id(), shard)));
    update.shards().forEach(this::list);
    for (long id : update.removed().transfers()) {
      Transfer gone = Objects.requireNonNull(transfers.remove(id));
      transferOf.remove(gone.source());
      transferOf.remove(gone.target());
    }
    for (Transfer transfer : update.transfers()) {
      transfers.put(transfer.id(), transfer);
      transferOf.put(transfer.source(), transfer);
      transferOf.put(transfer.target(), transfer);
    }
    update.removed().listings().forEach(number -> unname(listings.remove(number)));
    for (CollectionInfo listing : update.listings()) {
      unname(listings.put(listing.number(), listing));
      byName.put(listing.name(), listing);
    }
    notifyAll();
  }

  private void unname(@Nullable CollectionInfo listing) {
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

  /// Returns the updates that bring a map from the given epoch to the current one.
  public synchronized List<MapUpdate> since(long epoch) {
    if (epoch >= header.epoch()) {
      return List.of();
    }
    return header.epoch() - epoch > recent.size()
        ? List.of(whole())
        : recent.stream().filter(each -> each.header().epoch() > epoch).toList();
  }

  public synchronized MapUpdate whole() {
    return new MapUpdate(
        true, header, nodes(), shards(), transfers(), listings(), MapUpdate.Removed.NONE);
  }

  /// Waits until the map is newer than the given epoch, or until the timeout passes.
  public synchronized void awaitAfter(long epoch, Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (header.epoch() <= epoch && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }

  public synchronized Header header() {
    return header;
  }

  /// Returns the current epoch, which is 0 for an empty map.
  public long epoch() {
    return header().epoch();
  }

  public synchronized SlotHash hash() {
    if (hash == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.SHARD_UNAVAILABLE,
              "this node has not joined its cluster yet"));
    }
    return hash;
  }

  public int slot(String id) {
    return hash().slot(id.getBytes(UTF_8));
  }

  /// Returns all nodes, sorted by name.
  public synchronized List<Node> nodes() {
    return List.copyOf(nodes.values());
  }

  public synchronized @Nullable Node node(String name) {
    return nodes.get(name);
  }

  /// Returns all shards, including the directory.
  public synchronized List<Shard> shards() {
    return List.copyOf(shards.values());
  }

  /// Returns the shards that own slots, in slot order. The list is empty before bootstrap
  /// completes.
  public synchronized List<Shard> owners() {
    return List.copyOf(byFirstSlot.values());
  }

  /// Returns the shards that own any of the slots, in slot order.
  public synchronized List<Shard> owners(Slots slots) {
    Integer first = byFirstSlot.floorKey(slots.from());
    return first == null ? List.of() : List.copyOf(byFirstSlot.subMap(first, slots.to()).values());
  }

  public synchronized Regions regions() {
    return Objects.requireNonNullElse(header.regions(), Regions.NONE);
  }

  /// Returns the home that contains all documents of a shard, or null.
  public synchronized @Nullable Home homeOf(Shard shard) {
    return regions().covering(storedSlots(shard));
  }

  /// Returns a shard's slots. For a shard that owns none, returns those of its split or merge.
  synchronized Slots storedSlots(Shard shard) {
    Transfer transfer = shard.slots().isEmpty() ? transferOf.get(shard.id()) : null;
    return transfer == null ? shard.slots() : transfer.slots();
  }

  /// Returns whether all replicas of a shard are on nodes in a region.
  public synchronized boolean isWithin(Shard shard, String region) {
    return shard.copies().stream()
        .allMatch(copy -> Objects.requireNonNull(nodes.get(copy.node())).region().equals(region));
  }

  public synchronized @Nullable Shard shard(int id) {
    return shards.get(id);
  }

  /// Returns the shards that have a replica on a node.
  public synchronized List<Shard> shardsOn(String node) {
    return List.copyOf(held(node).values());
  }

  /// Returns the routes to the owners of the given slots (all slots if null), in slot order.
  /// Returns null before bootstrap completes.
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

  /// Returns the transfer that a shard takes part in, or null.
  public synchronized @Nullable Transfer transferOf(int shard) {
    return transferOf.get(shard);
  }

  /// Returns a shard's assignment, or null if the shard does not exist.
  public synchronized @Nullable ShardAssignment assignment(int id) {
    Shard shard = shards.get(id);
    return shard == null
        ? null
        : new ShardAssignment(header.epoch(), header.catalog(), shard, transferOf.get(id));
  }

  /// Returns all collections, sorted by number.
  public synchronized List<CollectionInfo> listings() {
    return List.copyOf(listings.values());
  }

  public synchronized @Nullable CollectionInfo listing(String name) {
    return byName.get(name);
  }

  public synchronized @Nullable CollectionInfo listing(int number) {
    return listings.get(number);
  }

  /// Returns whether a collection with this number existed and was dropped.
  public synchronized boolean isDropped(int number) {
    return number <= header.lastListing() && !listings.containsKey(number);
  }
}
