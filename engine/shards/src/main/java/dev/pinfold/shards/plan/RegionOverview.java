package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Home;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The status of the homes and regions, each sorted by name.
public record RegionOverview(List<HomeStatus> homes, List<RegionStatus> regions) {
  /// The status of a home.
  ///
  /// @param outside the number of its shards that have a replica in another region
  /// @param leaderless the number of its shards that have no leader
  public record HomeStatus(
      Home home, int shards, int outside, int leaderless, long documents, long bytes) {
    /// Returns the state as the admin API and the CLI show it.
    public String state() {
      if (!home.ready()) {
        return "creating";
      }
      if (leaderless > 0) {
        return "unavailable";
      }
      return outside > 0 ? "moving" : "ready";
    }
  }

  /// The status of a region.
  ///
  /// @param nodes the number of usable nodes
  /// @param share the operator's share, or 0
  /// @param shards the number of shards without a home that are assigned to the region
  /// @param bytes the size of those shards
  public record RegionStatus(String name, int nodes, int share, int shards, long bytes) {}

  /// Computes the status.
  ///
  /// @param loads the measured loads by shard id
  public static RegionOverview of(
      ShardMap map, Map<Integer, Load> loads, Predicate<Shard> lacksLeader) {
    return new RegionOverview(homes(map, loads, lacksLeader), regions(map, loads));
  }

  /// Returns the status of the homes alone.
  public static List<HomeStatus> homes(
      ShardMap map, Map<Integer, Load> loads, Predicate<Shard> lacksLeader) {
    List<HomeStatus> homes = new ArrayList<>();
    for (Home home : map.regions().homes()) {
      List<Shard> shards =
          map.owners(home.slots()).stream()
              .filter(shard -> home.slots().covers(shard.slots()))
              .toList();
      homes.add(
          new HomeStatus(
              home,
              shards.size(),
              (int) shards.stream().filter(shard -> !map.isWithin(shard, home.region())).count(),
              (int) shards.stream().filter(lacksLeader).count(),
              measured(shards, loads).mapToLong(Load::documents).sum(),
              measured(shards, loads).mapToLong(Load::allBytes).sum()));
    }
    homes.sort(Comparator.comparing(status -> status.home().name()));
    return homes;
  }

  private static List<RegionStatus> regions(ShardMap map, Map<Integer, Load> loads) {
    Map<String, List<Shard>> assigned =
        map.owners().stream()
            .filter(shard -> map.homeOf(shard) == null)
            .collect(Collectors.groupingBy(Shard::region));
    Map<String, Integer> usable =
        map.nodes().stream()
            .collect(Collectors.toMap(Node::region, node -> node.isUsable() ? 1 : 0, Integer::sum));
    Map<String, Integer> shares = map.regions().shares();
    Set<String> names = new TreeSet<>(usable.keySet());
    names.addAll(assigned.keySet());
    names.addAll(shares.keySet());
    List<RegionStatus> regions = new ArrayList<>();
    for (String name : names) {
      List<Shard> shards = assigned.getOrDefault(name, List.of());
      regions.add(
          new RegionStatus(
              name,
              usable.getOrDefault(name, 0),
              shares.getOrDefault(name, 0),
              shards.size(),
              measured(shards, loads).mapToLong(Load::allBytes).sum()));
    }
    return regions;
  }

  private static Stream<Load> measured(List<Shard> shards, Map<Integer, Load> loads) {
    return shards.stream().flatMap(shard -> Stream.ofNullable(loads.get(shard.id())));
  }
}
