package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tracks the projected utilization of nodes during planning, and chooses nodes for replicas.
final class Sites {
  /// A node with its projected load.
  static final class Site {
    final Node node;
    final Zone zone;
    final List<CountedShard> shards = new ArrayList<>();
    private long weight;
    private int copies;
    private int arriving;

    private Site(Node node, Zone zone) {
      this.node = node;
      this.zone = zone;
    }

    double fill() {
      return fillWith(0);
    }

    double fillWith(long more) {
      return (double) (weight + more) / node.capacity();
    }

    private boolean fits(long more) {
      return copies < node.copiesMax() && fillWith(more) <= Policy.FILL_MAX;
    }
  }

  /// The usable nodes of one failure domain, emptiest first.
  static final class Zone {
    private static final Comparator<Site> BY_FILL =
        Comparator.comparingDouble(Site::fill).thenComparing(site -> site.node.name());
    final String region;
    private final TreeSet<Site> all = new TreeSet<>(BY_FILL);

    /// The nodes that can receive another replica now.
    private final TreeSet<Site> free = new TreeSet<>(BY_FILL);

    private Zone(String region) {
      this.region = region;
    }
  }

  /// The zones in which a shard's replicas are placed.
  static final class Region {
    final String name;
    final List<Zone> zones = new ArrayList<>();
    final List<Site> sites = new ArrayList<>();
    long capacity;

    /// The total weight of the replicas of the shards assigned to this region.
    long weight;

    /// The part of [#weight] that belongs to shards without a home.
    long weightWithoutHome;

    private Region(String name) {
      this.name = name;
    }

    void add(long more, boolean inHome) {
      weight += more;
      weightWithoutHome += inHome ? 0 : more;
    }

    double fillWith(long more) {
      return (double) (weight + more) / capacity;
    }
  }

  /// Outweighs any number of replicas in the same zone.
  private static final int SAME_REGION = 100;

  private final Policy policy;
  private final Map<String, Site> byName = new HashMap<>();
  private final Region anywhere = new Region("");

  /// All zones, like [#anywhere], for a shard whose replicas should be in different regions.
  private final Region acrossRegions = new Region("");

  private final Map<String, Region> allRegions = new HashMap<>();

  /// The regions that have enough nodes for all replicas of a shard.
  private final SortedMap<String, Region> regions = new TreeMap<>();

  private boolean ordered;

  Sites(List<Node> nodes, Policy policy) {
    this.policy = policy;
    Map<List<String>, Zone> zones = new HashMap<>();
    for (Node node : nodes) {
      Region region = allRegions.computeIfAbsent(node.region(), Region::new);
      Zone zone =
          zones.computeIfAbsent(
              List.of(node.region(), node.zone()),
              _ -> {
                Zone made = new Zone(node.region());
                region.zones.add(made);
                anywhere.zones.add(made);
                return made;
              });
      Site site = new Site(node, zone);
      byName.put(node.name(), site);
      if (node.isUsable()) {
        for (Region each : List.of(region, anywhere)) {
          each.sites.add(site);
          each.capacity += node.capacity();
        }
      }
    }
    acrossRegions.zones.addAll(anywhere.zones);
    regions.putAll(allRegions);
    regions.values().removeIf(region -> region.sites.size() < policy.copies());
  }

  Site of(String node) {
    return Objects.requireNonNull(byName.get(node));
  }

  int usable() {
    return anywhere.sites.size();
  }

  Region anywhere() {
    return anywhere;
  }

  Region acrossRegions() {
    return acrossRegions;
  }

  /// Returns a region, or all nodes if it has too few for all replicas of a shard.
  Region orAnywhere(String region) {
    return regions.getOrDefault(region, anywhere);
  }

  /// Returns a region, however few nodes it has.
  Region only(String region) {
    return allRegions.computeIfAbsent(region, Region::new);
  }

  /// Returns 0 if a replica in a zone shares no failure domain with the other replicas of its
  /// shard. The result grows with the domains that it shares.
  int crowding(Region region, Zone zone, List<Site> others) {
    int crowding = 0;
    for (Site other : others) {
      crowding += other.zone.equals(zone) ? 1 : 0;
      if (region.equals(acrossRegions) && other.zone.region.equals(zone.region)) {
        crowding += SAME_REGION;
      }
    }
    return crowding;
  }

  /// Returns the regions in which new shards can be placed.
  List<Region> regions() {
    return regions.isEmpty() ? List.of(anywhere) : List.copyOf(regions.values());
  }

  /// Accounts for a replica on a node.
  ///
  /// @param arrives whether the replica is still being copied to the node
  void add(Site site, long weight, boolean arrives) {
    change(site, weight, 1, arrives ? 1 : 0);
  }

  /// Subtracts weight from a node. The replica still counts toward the node's replica limit.
  void relieve(Site site, long weight) {
    change(site, -weight, 0, 0);
  }

  private void change(Site site, long weight, int copies, int arriving) {
    if (ordered) {
      site.zone.all.remove(site);
      site.zone.free.remove(site);
    }
    site.weight += weight;
    site.copies += copies;
    site.arriving += arriving;
    if (ordered) {
      order(site);
    }
  }

  private void order(Site site) {
    if (site.node.isUsable()) {
      site.zone.all.add(site);
      if (site.arriving < policy.movesPerNode()) {
        site.zone.free.add(site);
      }
    }
  }

  /// The destination for a replica.
  ///
  /// @param site the node, or null if the move must wait for moves in progress
  /// @param neighbours the [#crowding] in the node's zone
  record Choice(@Nullable Site site, int neighbours) {}

  /// Chooses the emptiest node in the zones with the fewest replicas of a shard. Returns null if no
  /// node has capacity.
  ///
  /// @param staying the nodes of the shard's other replicas
  /// @param leaving the node of the replica to replace, or null
  /// @param waits whether to respect the limit on concurrent moves per node
  @Nullable Choice choose(
      Region region, List<Site> staying, @Nullable Site leaving, long weight, boolean waits) {
    if (!ordered) {
      ordered = true;
      anywhere.sites.forEach(this::order);
    }
    Predicate<Site> takes =
        site -> !site.equals(leaving) && !staying.contains(site) && site.fits(weight);
    int fewest = Integer.MAX_VALUE;
    Site best = null;
    for (Zone zone : region.zones) {
      int neighbours = crowding(region, zone, staying);
      Site any = neighbours > fewest ? null : first(zone.all, takes);
      if (any == null) {
        continue;
      }
      Site found = waits ? first(zone.free, takes) : any;
      if (neighbours < fewest
          || best == null
          || (found != null && found.fillWith(weight) < best.fillWith(weight))) {
        best = found;
      }
      fewest = neighbours;
    }
    return fewest == Integer.MAX_VALUE ? null : new Choice(best, fewest);
  }

  private static @Nullable Site first(TreeSet<Site> sites, Predicate<Site> takes) {
    for (Site site : sites) {
      if (site.fill() > Policy.FILL_MAX) {
        break;
      }
      if (takes.test(site)) {
        return site;
      }
    }
    return null;
  }
}
