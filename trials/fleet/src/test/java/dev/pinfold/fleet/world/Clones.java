package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.scenario.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The copies of hosts that run with the identity of their originals, with the invariant
/// `identity`.
final class Clones {
  private final World world;
  private final Map<String, Host> byName = new TreeMap<>();

  /// When each host or clone last received work.
  private final Map<Host, Long> worked = new HashMap<>();

  Clones(World world) {
    this.world = world;
  }

  Stream<Host> all() {
    return byName.values().stream();
  }

  /// Starts a clone, unless the host has one or has an incomplete replica.
  void start(Host original) {
    Repository image = original.daemon.disk.image();
    if (!byName.containsKey(original.name) && image.pins.stream().allMatch(image::hasCopy)) {
      Host clone = new Host(world, original.name, original.kind, original.location);
      clone.daemon.copyId(original.daemon);
      clone.daemon.disk.restore(image);
      clone.space.standIn(original.space);
      byName.put(clone.name, clone);
      clone.start();
    }
  }

  /// An unpin that a clone executes leaves the pin on the original.
  void unpinHandedOut(Host host, Block root) {
    if (host.equals(byName.get(host.name))) {
      world.convergence.abandon(host.name, root);
    }
  }

  void destroy(String name) {
    Host clone = byName.get(name);
    if (clone != null) {
      clone.killDaemon();
      clone.daemon.disk.files.clear();
      clone.killAgent(name);
      byName.remove(name);
    }
  }

  void destroyAll() {
    List.copyOf(byName.keySet()).forEach(this::destroy);
  }

  /// Once both have been in contact for the detection time, only one of them may get work.
  void workHandedOut(Host host) {
    Host clone = byName.get(host.name);
    Host original = world.hosts.get(host.name);
    if (clone == null || original == null) {
      return;
    }
    worked.put(host, world.scheduler.now());
    long since =
        Math.min(worked.getOrDefault(clone, 0L), worked.getOrDefault(original, 0L))
            - Safety.DETECTION;
    if (clone.isHealthySince(since)
        && original.isHealthySince(since)
        && world.servers.disturbedAt < since) {
      // An exception would end as an internal error of the server that is responding.
      world.scheduler.fail(new Violation("identity", host + " and its clone both receive work"));
    }
  }
}
