package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The invariants that must come to hold once the faults have stopped.
final class Convergence {
  private final World world;

  /// Replicas that Pinfold has forgotten through `peer rm`, a restore or a false `unpinned` report.
  /// It never touches a pin that it does not know to be its own.
  private final Set<Replica> abandoned = new HashSet<>();

  private final Set<Replica> assigned = new HashSet<>();

  Convergence(World world) {
    this.world = world;
  }

  void pinHandedOut(String peer, Block root) {
    assigned.add(new Replica(peer, root));
  }

  void abandon(String peer, Block root) {
    abandoned.add(new Replica(peer, root));
  }

  void peerRemoved(String peer) {
    Contents.ROOTS.stream()
        .filter(root -> world.servers.placement(peer, root) != null)
        .forEach(root -> abandon(peer, root));
  }

  void restored() {
    assigned.stream()
        .filter(replica -> world.servers.placement(replica.peer(), replica.root()) == null)
        .forEach(abandoned::add);
  }

  /// Returns the first invariant that does not hold yet, or null.
  @Nullable Violation check() {
    try {
      for (Block root : Contents.ROOTS) {
        checkReplicated(root);
        checkNothingUnwanted(root);
        checkBill(root);
      }
      world.servers.running.forEach(this::checkHealth);
      return null;
    } catch (Violation violation) {
      return violation;
    }
  }

  private void require(boolean condition, String invariant, Block root, String problem) {
    if (!condition) {
      throw new Violation(invariant, root + " " + problem + ". " + world.describe(root));
    }
  }

  private Stream<Host> pinning(Block root) {
    return world.hosts.values().stream()
        .filter(host -> host.daemon.disk.pins.contains(root))
        .filter(
            host ->
                world.servers.placement(host.name, root) != null
                    || !(abandoned.contains(new Replica(host.name, root))
                        || abandoned.contains(new Replica(host.secondPeer(), root))));
  }

  private List<Host> copies(Block root) {
    return pinning(root).filter(host -> host.daemon.disk.hasCopy(root)).toList();
  }

  private int factor(int configured) {
    return configured < 0 ? Math.max(1, world.hosts.size()) : configured;
  }

  /// Returns the highest minimum of the requests for a root. None of them is `pinned` with fewer
  /// copies.
  private int minimum(Block root) {
    return world
        .clients
        .requests(root)
        .mapToInt(request -> factor(request.spec().replicationMin()))
        .max()
        .orElse(0);
  }

  private void checkReplicated(Block root) {
    int min = minimum(root);
    require(
        copies(root).size()
                >= Math.min(
                    min,
                    world.hosts.values().stream().filter(host -> canRepair(host, root)).count())
            || !world.swarm.provides(root),
        "repair",
        root,
        "has a source, but fewer than " + min + " copies");
  }

  /// Without `HashOnRead`, Kubo cannot fetch a block of which it has a corrupt file. Only another
  /// agent can then provide it.
  private boolean canRepair(Host host, Block root) {
    return host.daemon.hashOnRead
        || root.dag().stream()
            .filter(block -> host.daemon.disk.file(block) != null)
            .allMatch(
                block ->
                    world.hosts.values().stream()
                        .anyMatch(other -> other.daemon.disk.isIntact(block)));
  }

  private void checkNothingUnwanted(Block root) {
    Stream<Clients.Accepted> retained =
        world.clients.requests().stream()
            .filter(request -> copies(request.root()).size() < minimum(request.root()))
            .flatMap(request -> request.replaced().stream());
    int max =
        Stream.concat(
                world.clients.requests(root),
                retained.filter(request -> request.root().equals(root)))
            .mapToInt(request -> factor(request.spec().replicationMax()))
            .max()
            .orElse(0);
    require(
        copies(root).size() < max || pinning(root).count() <= max,
        "unwanted",
        root,
        "is pinned on more than " + max + " daemons");
  }

  /// Two honest holders outvote a wrong report. One can only keep the bill from rising.
  private void checkBill(Block root) {
    Pin pin = world.servers.store.pin(root.cid());
    long honest =
        copies(root).stream().filter(host -> !world.lies.isAbout(host.name, root)).count();
    if (pin != null && honest > 0) {
      require(
          pin.size() == root.dagBytes() || (honest == 1 && pin.size() < root.dagBytes()),
          "bill",
          root,
          "has " + root.dagBytes() + " bytes");
    }
  }

  private void checkHealth(Servers.Server server) {
    HealthMonitor monitor = server.services().health();
    List<PinHealth> all = new ArrayList<>();
    for (Pin pin : world.servers.store.page(null, Contents.ROOTS.size())) {
      Block root = Contents.of(pin.cid());
      PinHealth health = server.process().call(() -> monitor.of(pin));
      int copies = copies(root).size();
      int min = factor(pin.replicationMin());
      boolean isTrue =
          switch (health) {
            case HEALTHY -> copies >= min;
            case UNDER_REPLICATED -> copies > 0 && copies < min;
            case UNAVAILABLE -> copies == 0;
            case PENDING -> copies < min;
            case MISPLACED, EXEMPT -> false;
          };
      require(
          isTrue, "health", root, "is " + health + " with " + copies + " of " + min + " copies");
      all.add(health);
    }
    HealthMonitor.Counts counts = server.process().call(monitor::counts);
    for (PinHealth health : PinHealth.values()) {
      if (counts.of(health) != Collections.frequency(all, health)) {
        throw new Violation("health", "the counts are " + counts + ", but the pins are " + all);
      }
    }
  }
}
