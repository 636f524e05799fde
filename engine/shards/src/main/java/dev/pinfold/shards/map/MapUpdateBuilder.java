package dev.pinfold.shards.map;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds a [MapUpdate].
final class MapUpdateBuilder {
  final ShardMap map;
  final long now;
  final List<Node> nodes = new ArrayList<>();
  final List<Shard> shards = new ArrayList<>();
  final List<Transfer> transfers = new ArrayList<>();
  final List<CollectionInfo> listings = new ArrayList<>();
  final MapUpdate.Removed removed =
      new MapUpdate.Removed(
          new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  int lastShard;
  long lastNumber;
  int lastListing;
  Regions regions;

  /// Whether the update changes the catalog, so that shards must reject routes of earlier epochs.
  boolean changesCatalog;

  /// The number of replicas, by node.
  private final Map<String, Integer> replicas = new HashMap<>();

  MapUpdateBuilder(ShardMap map, long now) {
    this.map = map;
    this.now = now;
    this.lastShard = map.header().lastShard();
    this.lastNumber = map.header().lastNumber();
    this.lastListing = map.header().lastListing();
    this.regions = map.regions();
  }

  /// Returns the update, or null if nothing changed.
  @Nullable MapUpdate update() {
    if (regions.equals(map.regions())
        && Stream.of(
                nodes,
                shards,
                transfers,
                listings,
                removed.nodes(),
                removed.shards(),
                removed.transfers(),
                removed.listings())
            .allMatch(List::isEmpty)) {
      return null;
    }
    Header last = map.header();
    long epoch = last.epoch() + 1;
    return new MapUpdate(
        false,
        new Header(
            last.format(),
            last.cluster(),
            last.key(),
            epoch,
            changesCatalog ? epoch : last.catalog(),
            lastShard,
            lastNumber,
            lastListing,
            regions.equals(Regions.NONE) ? null : regions),
        nodes,
        shards,
        transfers,
        listings,
        removed);
  }

  static ProblemException conflict(String code, String message) {
    return new ProblemException(Problem.of(Problem.Kind.CONFLICT, code, message));
  }

  Node node(String name) {
    Node node = map.node(name);
    if (node == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NODE_NOT_FOUND,
              "node " + name + " does not exist"));
    }
    return node;
  }

  Shard shard(int id) {
    Shard shard = map.shard(id);
    if (shard == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.SHARD_NOT_FOUND,
              "shard " + id + " does not exist"));
    }
    return shard;
  }

  /// Allocates a replica on a node.
  Copy copyOn(String name, Copy.Role role, long replaces) {
    Node node = node(name);
    int taken =
        replicas.computeIfAbsent(
            name,
            _ ->
                (int)
                    map.shardsOn(name).stream()
                        .flatMap(shard -> shard.copies().stream())
                        .filter(copy -> copy.node().equals(name))
                        .count());
    if (!node.isUsable() || taken >= node.copiesMax()) {
      throw conflict(
          ErrorCodes.NODE_UNUSABLE, "node " + name + " is draining, lost, or at its replica limit");
    }
    replicas.put(name, taken + 1);
    return new Copy(++lastNumber, name, node.port(), role, replaces);
  }
}
