package dev.pinfold.shards.map;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An amendment while it is made.
final class Draft {
  final ShardMap map;
  final long now;
  final List<Node> nodes = new ArrayList<>();
  final List<Shard> shards = new ArrayList<>();
  final List<Transfer> transfers = new ArrayList<>();
  final List<Listing> listings = new ArrayList<>();
  final Amendment.Removed removed =
      new Amendment.Removed(
          new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  int lastShard;
  long lastNumber;
  int lastListing;

  /// Whether routes of earlier epochs are to be refused.
  boolean changesCatalog;

  private final Map<String, Set<Integer>> ports = new HashMap<>();

  Draft(ShardMap map, long now) {
    this.map = map;
    this.now = now;
    this.lastShard = map.header().lastShard();
    this.lastNumber = map.header().lastNumber();
    this.lastListing = map.header().lastListing();
  }

  /// Null if nothing changes.
  @Nullable Amendment amendment() {
    if (Stream.of(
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
    return new Amendment(
        false,
        new Header(
            last.format(),
            last.cluster(),
            last.key(),
            epoch,
            changesCatalog ? epoch : last.catalog(),
            lastShard,
            lastNumber,
            lastListing),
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
          Problem.of(Problem.Kind.NOT_FOUND, "node_not_found", "there is no node " + name));
    }
    return node;
  }

  Shard shard(int id) {
    Shard shard = map.shard(id);
    if (shard == null) {
      throw new ProblemException(
          Problem.of(Problem.Kind.NOT_FOUND, "shard_not_found", "there is no shard " + id));
    }
    return shard;
  }

  /// A new copy. Ports are taken in turn, so that one is not soon another shard's.
  Copy copyOn(String name, Copy.Role role, long replaces) {
    Node node = node(name);
    Set<Integer> taken =
        ports.computeIfAbsent(
            name,
            _ ->
                map.shardsOn(name).stream()
                    .flatMap(shard -> shard.copies().stream())
                    .filter(copy -> copy.node().equals(name))
                    .map(Copy::port)
                    .collect(Collectors.toCollection(HashSet::new)));
    if (!node.isUsable() || taken.size() >= node.copiesMax()) {
      throw conflict("node_unusable", name + " is draining or lost, or has all copies that it may");
    }
    long number = ++lastNumber;
    for (long turn = number; ; turn++) {
      int port = node.port() + 1 + (int) (turn % node.copiesMax());
      if (taken.add(port)) {
        return new Copy(number, name, port, role, replaces);
      }
    }
  }
}
