package dev.pinfold.fleet.world;

import dev.pinfold.agent.pool.ZfsDataset;
import dev.pinfold.agent.protocol.PoolState;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.volumes.tool.FailureType;

/// The ZFS pool of a host. Faults affect only hosts of the kind `zfs`.
final class ZfsPool {

  private final World world;
  private final Host host;
  private boolean degraded;
  private boolean suspended;
  private boolean hanging;

  ZfsPool(World world, Host host) {
    this.world = world;
    this.host = host;
  }

  boolean exists() {
    return host.kind == Host.Kind.ZFS;
  }

  boolean isDegraded() {
    return degraded;
  }

  boolean isFaulty() {
    return degraded || suspended || hanging;
  }

  void degrade() {
    degraded = exists();
  }

  /// The daemon still responds to probes, but exchanges no blocks.
  void suspend() {
    suspended = exists();
    host.daemon.isolated |= suspended;
  }

  void hang() {
    hanging = true;
  }

  /// Ends the faults that need no new device.
  void resume() {
    suspended = false;
    hanging = false;
  }

  void replaceDevice() {
    degraded = false;
    host.daemon.failedReads = 0;
  }

  /// Damaged files are counted at once, as if a ZFS scrub had found them.
  PoolState measure() {
    awaitCommand();
    if (suspended) {
      return new PoolState("tank", PoolState.Health.FAULTED, "suspended", null);
    }
    Repository disk = host.daemon.disk;
    long damaged = Contents.BLOCKS.stream().filter(disk::isFlipped).count();
    return new PoolState(
        "tank",
        degraded ? PoolState.Health.DEGRADED : PoolState.Health.ONLINE,
        degraded ? "degraded" : "",
        new PoolState.Statistics(
            0, 0, host.daemon.failedReads, damaged, disk.usedBytes(), disk.freeBytes(), 1, 0, 0));
  }

  ZfsDataset.Space space() {
    Repository disk = host.daemon.disk;
    return new ZfsDataset.Space(disk.size - disk.freeBytes(), disk.freeBytes(), "legacy");
  }

  void sync() {
    awaitCommand();
    if (suspended) {
      throw FailureType.POOL_SUSPENDED.failure("sync", "tank", "");
    }
    host.daemon.disk.sync();
  }

  private void awaitCommand() {
    world.scheduler.delay();
    while (hanging) {
      world.scheduler.sleep(5 * Scheduler.SECOND);
    }
  }
}
