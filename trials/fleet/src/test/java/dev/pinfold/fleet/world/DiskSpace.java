package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The limits of one host's disk, with the invariant `reserve`.
final class DiskSpace {
  private static final int RESERVE_PERCENT = 3;

  /// The time for which an agent relies on a measurement.
  private static final long MEASUREMENT = 15 * Scheduler.SECOND;

  /// The time until every server knows an idle agent's next measurement, or that the agent is down.
  private static final long REPORT = 100 * Scheduler.SECOND;

  /// An agent keeps the space for a fetch without progress only this long.
  private static final long CLAIM = 3 * Scheduler.SECOND;

  /// The size of a root block is unknown until it has arrived, so one can enter the reserve.
  private static final int ROOT_BLOCK =
      Contents.ROOTS.stream().mapToInt(root -> root.data().length).max().orElseThrow();

  private final World world;
  private final Host host;
  private final Repository disk;

  /// The last time at which the disk had room for the absent blocks of each DAG.
  private final Map<Block, Long> fitted = new HashMap<>();

  private final Map<Block, Long> fetchesStarted = new HashMap<>();

  /// When something other than a prompt fetch last reduced the free space.
  private long changed;

  private boolean wasSmall;

  /// For a clone, the disk of the host whose peer it reports as.
  private @Nullable DiskSpace original;

  /// The free bytes in each peer's last heartbeat with a running daemon; negative if unknown.
  private final Map<String, Long> reported = new HashMap<>();

  DiskSpace(World world, Host host) {
    this.world = world;
    this.host = host;
    this.disk = host.daemon.disk;
  }

  void setSize(long bytes) {
    beforeChange();
    disk.size = bytes;
    wasSmall = true;
  }

  void setStorageMax(long bytes) {
    beforeChange();
    disk.storageMax = bytes;
    wasSmall = true;
  }

  /// Lets another program fill the file system, except for some bytes.
  void fill(long freeBytes) {
    beforeChange();
    disk.foreignBytes = Math.max(0, disk.size - disk.usedBytes() - freeBytes);
  }

  void enlarge() {
    disk.size = Repository.LARGE;
    disk.storageMax = Repository.LARGE;
  }

  /// The restored store has the free space of the backup until the next heartbeat.
  void restored() {
    recordRoom(Repository.LARGE);
  }

  /// Makes this the disk of a clone, which is as large as its original's.
  void standIn(DiskSpace other) {
    original = other;
    disk.size = other.disk.size;
    disk.storageMax = other.disk.storageMax;
    wasSmall = other.wasSmall;
  }

  /// Records a heartbeat. The previous size applies until a restarted agent has measured its disk.
  void report(String peer, long freeBytes) {
    if (freeBytes < 0) {
      recordRoom(reported.getOrDefault(peer, -1L));
    }
    reported.put(peer, freeBytes);
    if (original != null) {
      recordRoom(visibleRoom());
      fitted.forEach((root, time) -> original.fitted.merge(root, time, Math::max));
    }
  }

  /// A server learns nothing while it is down.
  void serversWereDown(long nanos) {
    fitted.replaceAll((_, time) -> time + nanos);
  }

  boolean couldStore(Block root) {
    return root.dagBytes() <= disk.usedBytes() + room();
  }

  boolean isSmall() {
    return Math.min(disk.size, disk.storageMax) < Repository.LARGE;
  }

  boolean wasSmall() {
    return wasSmall;
  }

  void beforeChange() {
    recordRoom(visibleRoom());
    changed = world.scheduler.now();
  }

  /// A daemon's collection can remove blocks that the agent has just found, and the pin call then
  /// fetches them again. That needs the reserve only if they were in it, or their files were empty.
  void beforeCollection() {
    if (room() < 0
        || Contents.ROOTS.stream()
            .flatMap(root -> root.dag().stream())
            .map(disk::file)
            .anyMatch(file -> file != null && file.data().length == 0)) {
      beforeChange();
    }
  }

  /// Returns the free bytes outside the reserve, which are negative if the reserve is in use.
  long room() {
    return Math.min(disk.storageMax - disk.usedBytes(), disk.freeBytes())
        - Math.min(disk.size, disk.storageMax) * RESERVE_PERCENT / 100;
  }

  /// A remote agent cannot measure the file system.
  private long visibleRoom() {
    return host.kind == Host.Kind.REMOTE
        ? disk.storageMax - disk.usedBytes() - disk.storageMax * RESERVE_PERCENT / 100
        : room();
  }

  private void recordRoom(long room) {
    Contents.TARGETS.stream()
        .filter(root -> missingBytes(root) <= room)
        .forEach(root -> fitted.put(root, world.scheduler.now()));
  }

  void fetched(Block block) {

    recordRoom(visibleRoom() + block.data().length);
    if (Contents.ROOTS.contains(block)) {
      // Each attempt of a waiting pin reads the declared size, even after a collection.
      return;
    }
    world.movement.record(host + " fetches " + block);
    if (world.scheduler.now() - fetchesStarted.getOrDefault(block, 0L) > CLAIM) {
      changed = world.scheduler.now();
    } else if (visibleRoom() < -ROOT_BLOCK
        && world.scheduler.now() - changed > CLAIM + MEASUREMENT) {
      throw new Violation(
          "reserve",
          "with block %s, %s uses %d bytes of its reserve".formatted(block, host, -visibleRoom()));
    }
  }

  /// Checks that the blocks which a pin call will fetch fit outside the reserve.
  void checkFetch(Block root) {
    root.dag().forEach(block -> fetchesStarted.put(block, world.scheduler.now()));
    long missing = fetchedBytes(root);
    if (missing > Math.max(0, visibleRoom() + ROOT_BLOCK)
        && world.scheduler.now() - changed > MEASUREMENT) {
      throw new Violation(
          "reserve",
          "%s fetches %d bytes of %s, and has room for %d. %s"
              .formatted(host, missing, root, visibleRoom(), world.describe(root)));
    }
  }

  /// Returns what a pin call would fetch now. It stops at a block that fails its hash on a read.
  private long fetchedBytes(Block block) {
    Repository.BlockFile file = disk.file(block);
    if (missingBytes(block) == 0 || (host.daemon.hashOnRead && disk.isFlipped(block))) {
      return 0;
    }
    return (file == null ? block.data().length : 0)
        + block.links().stream().mapToLong(this::fetchedBytes).sum();
  }

  /// The daemon follows no link of an empty or unreadable file.
  long missingBytes(Block block) {
    Repository.BlockFile file = disk.file(block);
    if (file != null && (file.data().length == 0 || !file.readable())) {
      return 0;
    }
    return (file == null ? block.data().length : 0)
        + block.links().stream().mapToLong(this::missingBytes).sum();
  }

  /// Returns the disk space that a complete copy still needs, including that of empty files.
  long lackingBytes(Block root) {
    return root.dag().stream()
        .distinct()
        .mapToLong(
            block ->
                block.data().length
                    - (disk.file(block) == null ? 0 : disk.file(block).data().length))
        .sum();
  }

  /// Kubo writes the new file of a block before it removes the old one.
  boolean canReplaceDamagedBlocks(Block root) {
    return root.dag().stream()
        .filter(disk::isFlipped)
        .allMatch(block -> block.data().length <= disk.freeBytes());
  }

  /// Requires that the reserve is unused, without the allowance for root blocks.
  void expectReserve() {
    if (room() < 0) {
      throw new Violation("reserve", "%s uses %d bytes of its reserve".formatted(host, -room()));
    }
  }

  /// Checks a new placement of content whose true size the server knows.
  void checkAssignment(Block root) {
    recordRoom(visibleRoom());
    if (world.scheduler.now() - fitted.getOrDefault(root, 0L) > REPORT) {
      throw new Violation(
          "reserve",
          "%s is assigned %s, and has room for %d bytes. %s"
              .formatted(host, root, visibleRoom(), world.describe(root)));
    }
  }
}
