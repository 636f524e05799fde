package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Compares the hosts that have a root with the classes and factors of its requests.
///
/// @param hosts all hosts
/// @param copies the hosts with a copy
record Layout(List<Need> needs, List<Host> hosts, List<Host> copies) {
  /// The highest factors of the requests in one class.
  ///
  /// @param min at least 1
  /// @param everywhere whether a request asks for all hosts
  record Need(String storageClass, int min, int max, boolean everywhere) {
    List<Host> among(List<Host> hosts) {
      return hosts.stream().filter(host -> host.location.isIn(storageClass)).toList();
    }

    private Need merge(Need other) {
      return new Need(
          storageClass,
          Math.max(min, other.min),
          Math.max(max, other.max),
          everywhere || other.everywhere);
    }
  }

  static Layout of(World world, Block root, Stream<Clients.Accepted> requests) {
    Map<String, Need> needs = new TreeMap<>();
    requests.forEach(
        request -> {
          String name = world.classes.of(request);
          int max = request.spec().replicationMax();
          needs.merge(name, new Need(name, request.minimum(), max, max < 0), Need::merge);
        });
    return new Layout(
        List.copyOf(needs.values()),
        List.copyOf(world.hosts.values()),
        world.convergence.copies(root));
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

  boolean hasClasses() {
    return needs.stream().anyMatch(need -> !need.storageClass.isEmpty());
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
              .anyMatch(
                  host ->
                      !copies.contains(host)
                          && Collections.frequency(racks, host.location.rack()) + 1 < most)) {
        return true;
      }
    }
    return false;
  }
}
