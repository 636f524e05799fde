package dev.pinfold.agent.space;

import dev.pinfold.agent.pool.ZfsDataset;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.SizeHint;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.kubo.KuboClient;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Computes the daemon's free space: the smallest of what its `StorageMax`, the bytes of its file
/// system and the inodes allow, less the reserve. Used by one thread.
final class DiskMeter {
  private static final Logger LOG = System.getLogger(DiskMeter.class.getName());

  /// Kubo stores each block in a file, and this is its default block size.
  static final long BYTES_PER_INODE = 256 << 10;

  /// How long the size at which a write failed limits the repository.
  private static final Duration CEILING_KEPT = Duration.ofMinutes(10);

  /// @param free negative if the reserve is in use
  /// @param limit the free space that an empty disk would have
  record Reading(long free, long used, long limit, Heartbeat.Disk details) {}

  private final KuboClient daemon;
  private final AgentOptions.Disk options;
  private final @Nullable ZfsDataset dataset;
  private @Nullable Path directory;
  private boolean warned;
  private long ceiling;
  private Deadline ceilingEnd = Deadline.in(Duration.ZERO);

  DiskMeter(KuboClient daemon, AgentOptions.Disk options, @Nullable ZfsDataset dataset) {
    this.daemon = daemon;
    this.options = options;
    this.dataset = dataset;
    this.directory = options.directory();
  }

  /// Looks for the repository again, because a restarted daemon may have another one.
  void forgetRepository() {
    directory = options.directory();
    ceilingEnd = Deadline.in(Duration.ZERO);
  }

  /// @param writeFailed whether the daemon has just run out of space
  Reading measure(boolean writeFailed) throws InterruptedException {
    KuboClient.RepoStat repo = daemon.repoStat();
    FileSystems.Usage disk = dataset == null ? fileSystem() : usageOf(dataset);
    long size = repo.storageBytesMax() > 0 ? repo.storageBytesMax() : Long.MAX_VALUE;
    long free = size - repo.repoBytes();
    if (disk != null) {
      size = Math.min(size, disk.totalBytes());
      free = Math.min(free, disk.freeBytes());
    }
    long reserve = reserveOf(size);
    free -= reserve;
    int inodesPercent = 0;
    if (disk != null && disk.totalInodes() > 0) {
      long usable = disk.totalInodes() - reserveOf(disk.totalInodes());
      long used = disk.totalInodes() - disk.freeInodes();
      free = Math.min(free, (usable - used) * BYTES_PER_INODE);
      inodesPercent = Math.clamp(100 * used / usable, 0, 100);
    }
    // A file system without room for one block explains the failure, so the measurement is right.
    boolean explained = disk != null && disk.freeBytes() < SizeHint.BLOCK_BYTES_MAX;
    if (writeFailed && free > 0 && !explained) {
      ceiling = repo.repoBytes() - reserveOf(repo.repoBytes());
      ceilingEnd = Deadline.in(CEILING_KEPT);
    }
    if (!ceilingEnd.passed()) {
      free = Math.min(free, ceiling - repo.repoBytes());
    }
    return new Reading(
        free,
        repo.repoBytes(),
        size - reserve,
        new Heartbeat.Disk(repo.storageBytesMax(), reserve, disk != null, inodesPercent, null));
  }

  private long reserveOf(long size) {
    return (long) (size / 100.0 * options.reservePercent());
  }

  private FileSystems.@Nullable Usage fileSystem() throws InterruptedException {
    try {
      if (directory == null) {
        directory = findBlocks();
      }
      FileSystems.Usage usage = FileSystems.read(directory);
      if (usage.totalBytes() == 0) {
        throw new IOException("the file system reports no size");
      }
      warned = false;
      return usage;
    } catch (IOException | ProblemException e) {
      if (!warned && !Thread.currentThread().isInterrupted()) {
        LOG.log(
            Level.WARNING,
            "cannot measure the daemon's file system, so only Datastore.StorageMax protects it; set --ipfs-disk to a directory on it: "
                + (e instanceof FileSystemException file
                    ? "cannot access " + file.getFile()
                    : e.getMessage()));
      }
      warned = true;
      return null;
    }
  }

  /// ZFS has no limit on inodes.
  private FileSystems.Usage usageOf(ZfsDataset zfs) {
    ZfsDataset.Space space = zfs.space();
    if (!warned && space.mountpoint().startsWith("/")) {
      warned = true;
      warnUnlessWithin(space.mountpoint());
    }
    return new FileSystems.Usage(
        space.usedBytes() + space.availableBytes(), space.availableBytes(), 0, 0);
  }

  /// A mismatch is not an error, because a symbolic link or a container changes the daemon's path.
  private void warnUnlessWithin(String mountpoint) {
    try {
      Path blocks = findBlocks();
      if (!blocks.startsWith(mountpoint)) {
        LOG.log(
            Level.WARNING,
            "check --dataset: the daemon's blocks seem to be in "
                + blocks
                + ", outside "
                + mountpoint);
      }
    } catch (IOException | ProblemException e) {
      LOG.log(
          Level.WARNING,
          "cannot check that --dataset contains the daemon's blocks: " + e.getMessage());
    }
  }

  private Path findBlocks() throws IOException {
    if (!daemon.isLocal()) {
      throw new IOException("the daemon is on another host");
    }
    String path = daemon.ipfsPath();
    return path.isEmpty()
        ? Path.of(System.getProperty("user.home"), ".ipfs", "blocks")
        : Path.of(path, "blocks");
  }
}
