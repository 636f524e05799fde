package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.scenario.Violation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The pins that an operator has made on a daemon, with the invariant `manual`.
final class ManualPins {
  private final World world;

  /// The manual pins that Pinfold has had no reason to remove.
  private final Set<Replica> kept = new LinkedHashSet<>();

  ManualPins(World world) {
    this.world = world;
  }

  /// Adds and pins a DAG, unless the daemon is unable to or may have a pin that Pinfold made.
  void pin(Host host, Block root) {
    Repository disk = host.daemon.disk;
    if (!host.canStore(root.dagBytes())
        || disk.isPinned(root.alone())
        || isAssigned(host, root)
        || world.uploader.hasPinned(host, root)
        || host.agents.values().stream().anyMatch(agent -> agent.unpins.containsKey(root))) {
      return;
    }
    host.daemon.add(root);
    disk.pins.add(root);
    disk.pinNames.remove(root.cid());
    disk.sync();
    world.swarm.everPinned.putIfAbsent(root.cid(), world.scheduler.now());
    world.convergence.abandon(host.name, root);
    kept.add(new Replica(host.name, root));
  }

  private boolean isAssigned(Host host, Block root) {
    return world.servers.placement(host.name, root) != null
        || world.servers.placement(host.secondPeer(), root) != null;
  }

  /// Kubo has one pin per CID, so a replica takes the place of a manual pin.
  void storeChanged() {
    kept.removeIf(pin ->
        !world.hosts.containsKey(pin.peer())
            || isAssigned(world.hosts.get(pin.peer()), pin.root()));
  }

  /// Removes the pins with a damaged inner block that a purge has named, as their operator would,
  /// if they are manual or unknown to Pinfold. Kubo deletes no block while it has one. Returns
  /// whether there were any.
  boolean removeNamed(String results) {
    boolean removed = false;
    for (Host host : world.hosts.values()) {
      Repository disk = host.daemon.disk;
      for (Block root : List.copyOf(disk.pins)) {
        Replica pin = new Replica(host.name, root);
        if ((kept.contains(pin) || (world.convergence.isAbandoned(pin) && !isAssigned(host, root)))
            && results.contains(root.cid().toString())
            && root.dag().stream()
                .anyMatch(block -> block.dag().size() > 1 && !disk.isIntact(block))) {
          disk.pins.remove(root);
          kept.remove(pin);
          removed = true;
        }
      }
    }
    return removed;
  }

  void lost(Host host) {
    kept.removeIf(pin -> pin.peer().equals(host.name) && !host.daemon.disk.isPinned(pin.root()));
  }

  void check() {
    storeChanged();
    for (Replica pin : kept) {
      if (!world.takedowns.denies(pin.root().cid())
          && !world.hosts.get(pin.peer()).daemon.disk.isPinned(pin.root())) {
        throw new Violation(
            "manual",
            "the manual pin of %s on %s is gone. %s"
                .formatted(pin.root(), pin.peer(), world.describe(pin.root())));
      }
    }
  }
}
