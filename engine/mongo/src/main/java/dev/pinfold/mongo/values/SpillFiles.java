package dev.pinfold.mongo.values;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.TemporaryFiles;
import dev.pinfold.base.sort.SpilledRuns;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// The temporary files of one command or cursor. A file loses its name when it is opened, so the
/// operating system removes it even if the process is killed.
///
/// For use by one thread at a time.
public final class SpillFiles implements AutoCloseable {
  private static final long DISK_BYTES_MAX = 32L << 30;

  /// The unit in which space is reserved, which also limits the number of open files.
  private static final long STEP = 16 << 20;

  /// The disk space that all users share, by the same rules as memory.
  private static final class Shared {
    static final MemoryPool DISK =
        new MemoryPool(
            Math.min(DISK_BYTES_MAX, TemporaryFiles.directory().toFile().getUsableSpace() / 2));
  }

  private final Supplier<MemoryPool> disk;
  private final String user;
  private final Set<File> open = new HashSet<>();
  private boolean allowed = true;

  SpillFiles(String user) {
    this(() -> Shared.DISK, user);
  }

  /// @param disk returns the pool that accounts for the bytes on disk
  public SpillFiles(Supplier<MemoryPool> disk, String user) {
    this.disk = disk;
    this.user = user;
  }

  /// Applies `allowDiskUse: false`.
  public void forbid() {
    allowed = false;
  }

  public boolean isAllowed() {
    return allowed;
  }

  File create() {
    Code.QUERY_EXCEEDED_MEMORY_LIMIT_NO_DISK_USE_ALLOWED.unless(
        allowed,
        "a sort or a group exceeded its memory limit and may not use the disk: pass allowDiskUse: true");
    File file = new File();
    open.add(file);
    return file;
  }

  private static CommandException failed(IOException e) {
    return Code.OUT_OF_DISK_SPACE.of(
        "cannot use a temporary file on the server: " + e.getMessage());
  }

  @Override
  public void close() {
    if (!open.isEmpty()) {
      List.copyOf(open).forEach(File::close);
    }
  }

  /// A file of sorted runs and its reserved disk space.
  final class File {
    private final SpilledRuns runs = new SpilledRuns(this::reserve, SpillFiles::failed);
    private long reserved;

    SpilledRuns runs() {
      return runs;
    }

    private void reserve(long size) {
      for (; reserved < size; reserved += STEP) {
        Code.OUT_OF_DISK_SPACE.unless(
            disk.get().tryReserve(user, STEP),
            "sorts and groups exceeded the limit for temporary files: process less data at once, close idle cursors, or give the server more disk space");
      }
    }

    void close() {
      if (open.remove(this)) {
        disk.get().release(user, reserved);
        runs.close();
      }
    }
  }
}
