package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import org.jspecify.annotations.Nullable;

/// Observes fetched blocks and changed allocations, for the invariant `quiet`.
final class Movement {
  /// Longer than the longest backoff, and than the rest between two collections.
  private static final long QUIET = 90 * Scheduler.SECOND;

  private final World world;
  private long lastTime;
  private long lastAbandoned;
  private String lastEvent = "";

  Movement(World world) {
    this.world = world;
  }

  void record(String event) {
    lastTime = world.scheduler.now();
    lastEvent = event;
  }

  void committed(@Nullable Pin before, @Nullable Pin after) {
    if (after == null) {
      return;
    }
    Block root = Contents.of(after.cid());
    after
        .placements()
        .forEach(
            (peer, placement) -> {
              Placement old = before == null ? null : before.placements().get(peer);
              if (old == null || old.status().intent() != placement.status().intent()) {
                record(root + " becomes " + placement.status() + " on " + peer);
                world.convergence.placed(peer, root);
              }
              if (old != null
                  && old.status() != PlacementStatus.PINNED
                  && old.status().intent() == PinIntent.HELD
                  && placement.status().intent() == PinIntent.RELEASED) {
                lastAbandoned = world.scheduler.now();
              }
              Host host = world.hosts.get(peer);
              if (old == null
                  && host != null
                  && !host.daemon.disk.isPinned(root)
                  && before != null
                  && before.size() == root.dagBytes()
                  && after.size() == before.size()
                  && after.replicationMax() > 0
                  && world.convergence.copies(root).stream()
                      .anyMatch(
                          holder ->
                              holder.space.couldStore(root)
                                  && before.placements().containsKey(holder.name)
                                  && after.placements().containsKey(holder.name))) {
                host.space.checkAssignment(root);
              }
            });
  }

  /// Returns whether a peer was released from a fetch that it had not finished.
  boolean hasAbandonedSince(long time) {
    return lastAbandoned > time;
  }

  /// Requires that the agent of a host has read a block exactly this often.
  void expectReads(Host host, Block block, long count) {
    int reads = host.daemon.inspections.getOrDefault(block.cid().multihash(), 0);
    if (reads != count) {
      throw new Violation("reads", "%s has read %s %d times".formatted(host, block, reads));
    }
  }

  void checkQuiet() {
    if (world.scheduler.now() - lastTime < QUIET) {
      throw new Violation("quiet", "data keeps moving: " + lastEvent);
    }
  }
}
