package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Compares the hosts that have a root with the classes and factors of its requests.
///
/// @param hosts all hosts
/// @param copies the hosts with a copy
/// @param tier the hottest tier of the requests once they are idle, or an empty string
record Layout(List<Need> needs, List<Host> hosts, List<Host> copies, String tier) {
  /// The highest factors of the requests in one class.
  ///
  /// @param min at least 1
  /// @param everywhere whether a request asks for all hosts
  /// @param tier the tier to which "all hosts" is limited, or an empty string
  record Need(String storageClass, int min, int max, boolean everywhere, String tier) {
    List<Host> among(List<Host> hosts) {
      return hosts.stream()
          .filter(host ->
              host.location.isIn(storageClass)
                  && (tier.isEmpty() || host.location.tier().equals(tier)))
          .toList();
    }

    /// Returns this need and its minimum, which hosts outside the tier must provide if necessary.
    Stream<Need> withFallback() {
      return tier.isEmpty()
          ? Stream.of(this)
          : Stream.of(this, new Need(storageClass, min, min, false, ""));
    }

    private Need limitedTo(String hottest, List<Host> hosts) {
      Need limited = new Need(storageClass, min, -1, true, hottest);
      return everywhere && !hottest.isEmpty() && limited.among(hosts).size() >= Math.max(min, max)
          ? limited
          : this;
    }

    private Need merge(Need other) {
      return new Need(
          storageClass,
          Math.max(min, other.min),
          Math.max(max, other.max),
          everywhere || other.everywhere,
          "");
    }
  }

  static Layout of(World world, Block root, Stream<Clients.Accepted> requests) {
    Map<String, Need> needs = new TreeMap<>();
    Set<String> tiers = new HashSet<>();
    Set<String> unlimited = new HashSet<>();
    requests.forEach(request -> {
      String name = world.classes.of(request);
      int max = request.spec().replicationMax();
      needs.merge(name, new Need(name, request.minimum(), max, max < 0, ""), Need::merge);
      String tier = world.tiers.idleTier(request);
      tiers.add(tier);
      if (tier.isEmpty() && max < 0) {
        unlimited.add(name);
      }
    });
    String hottest =
        Stream.of("hot", "warm", "cold").filter(tiers::contains).findFirst().orElse("");
    List<Host> hosts = List.copyOf(world.hosts.values());
    needs.replaceAll(
        (name, need) -> unlimited.contains(name) ? need : need.limitedTo(hottest, hosts));
    return new Layout(List.copyOf(needs.values()), hosts, world.convergence.copies(root), hottest);
  }

  int min(Need need) {
    return Math.max(need.min, need.everywhere ? need.among(hosts).size() : 0);
  }

  private int max(Need need) {
    return Math.max(need.max, min(need));
  }

  /// Returns the number of copies that the classes may have together.
  int max() {
    return needs.stream().mapToInt(this::max).sum();
  }

  /// Returns whether a class or a tier limits the hosts.
  boolean hasClasses() {
    return needs.stream().anyMatch(need -> !need.storageClass.isEmpty() || !need.tier.isEmpty());
  }

  boolean hasMinimum() {
    return needs.stream().allMatch(need -> need.among(copies).size() >= min(need));
  }

  boolean hasMaximum() {
    return needs.stream().allMatch(need -> need.among(copies).size() >= max(need));
  }

  boolean isOutside(Host host) {
    return needs.stream().noneMatch(need -> host.location.isIn(need.storageClass));
  }

  /// Returns whether a copy outside the tier could move into it without a worse spread.
  boolean canEnterTier(boolean byRack, Predicate<Host> usable) {
    for (Need need : needs) {
      List<Host> own = need.among(copies);
      List<String> racks = own.stream().map(host -> host.location.rack()).toList();
      for (Host from : own.size() > need.max || tier.isEmpty() ? List.<Host>of() : own) {
        String rack = from.location.rack();
        if (!from.location.tier().equals(tier)
            && need.among(hosts).stream()
                .filter(
                    to -> to.location.tier().equals(tier) && !own.contains(to) && usable.test(to))
                .map(to -> to.location.rack())
                .anyMatch(other ->
                    !byRack
                        || other.equals(rack)
                        || Collections.frequency(racks, other)
                            < Collections.frequency(racks, rack))) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns whether a host without a copy is in a rack that has at least two copies fewer than
  /// another rack of a class.
  boolean isPoorlySpread(Predicate<Host> usable) {
    for (Need need : needs) {
      List<String> racks = need.among(copies).stream().map(host -> host.location.rack()).toList();
      int most =
          racks.stream().mapToInt(rack -> Collections.frequency(racks, rack)).max().orElse(0);
      if (racks.size() <= max(need)
          && need.among(hosts).stream()
              .filter(usable)
              .anyMatch(host ->
                  !copies.contains(host)
                      && Collections.frequency(racks, host.location.rack()) + 1 < most)) {
        return true;
      }
    }
    return false;
  }
}
