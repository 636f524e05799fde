package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Observes the garbage collections that Pinfold starts, for the invariant `collected`.
final class Collector {
  private final World world;

  /// Since when each replica has been assigned to its peer without a failure.
  private final Map<Replica, Long> assigned = new HashMap<>();

  Collector(World world) {
    this.world = world;
  }

  void storeChanged() {
    for (Host host : world.hosts.values()) {
      for (Block root : Contents.ROOTS) {
        Placement placement = world.servers.placement(host.name, root);
        if (placement != null
            && placement.status().intent() == PinIntent.HELD
            && placement.status() != PlacementStatus.FAILED) {
          assigned.putIfAbsent(new Replica(host.name, root), world.scheduler.now());
        } else {
          assigned.remove(new Replica(host.name, root));
        }
      }
    }
  }

  /// Returns the judge of the blocks that a starting collection removes.
  ///
  /// @param ordered when the agent learned of the collection
  Consumer<Block> observe(Host host, long ordered) {
    List<Block> complete =
        Contents.TARGETS.stream()
            .filter(root -> root.dag().stream().allMatch(host.daemon.disk::isIntact))
            .toList();
    Map<Block, List<Block>> linked = new HashMap<>();
    Contents.TARGETS.forEach(root -> linked.put(root, linkedBlocks(host, root).toList()));
    return block -> {
      for (Block root : Contents.TARGETS) {
        // No check before the collection can reveal a later loss of pins.
        if (host.pinsLostAt < ordered
            && linked.get(root).contains(block)
            && host.daemon.disk.isIntact(block)
            && world.safety.isPromised(root, ordered)
            && !world.lies.isAbout(root)
            && isNeeded(host, root, block, complete.contains(root), ordered)) {
          throw new Violation(
              "collected",
              "%s collects block %s of %s. %s".formatted(host, block, root, world.describe(root)));
        }
      }
    };
  }

  /// Returns the blocks of a DAG that its intact nodes on reachable daemons link to. Nothing shows
  /// that any other block belongs to it.
  private Stream<Block> linkedBlocks(Host host, Block node) {
    boolean readable =
        world
            .allHosts()
            .anyMatch(
                other ->
                    (other.equals(host) || other.isReachable())
                        && other.daemon.disk.isIntact(node.whole()));
    return Stream.concat(
        Stream.of(node.whole()),
        readable
            ? node.links().stream().flatMap(link -> linkedBlocks(host, link))
            : Stream.empty());
  }

  private boolean isNeeded(Host host, Block root, Block block, boolean complete, long ordered) {
    boolean last =
        world
            .allHosts()
            .noneMatch(
                other ->
                    !other.equals(host)
                        && other.isReachable()
                        && other.daemon.disk.isIntact(block));
    return assigned.getOrDefault(new Replica(host.name, root.whole()), Long.MAX_VALUE) < ordered
        ? complete || last
        : last && isKnownToBeUnavailable(root, ordered);
  }

  /// Returns whether all peers of a root have been down for so long that every server knows it.
  private boolean isKnownToBeUnavailable(Block root, long ordered) {
    long since = ordered - 2 * Safety.DETECTION;
    return world.servers.disturbedAt < since
        && world
            .allHosts()
            .filter(
                host ->
                    world.servers.placement(host.name, root) != null
                        || world.servers.placement(host.secondPeer(), root) != null)
            .allMatch(host -> host.agents.isEmpty() && host.disturbedAt < since);
  }
}
