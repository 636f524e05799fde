package dev.pinfold.http.form;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/// The disk budget for uploads in progress.
///
/// The spool uses at most half of the disk space that would be free without it. An owner gets at
/// most three quarters of what the other owners leave. A form reserves space as data arrives,
/// so a stalled one occupies only what it has sent. A resumable upload has a [Claim]. Thread-safe.
public final class Spool {

  private final Path directory;
  private final long bytesMax;
  private final Map<Integer, Long> usedByOwner = new HashMap<>();
  private long used;

  /// The part of `used` that is claimed but not on disk.
  private long unwritten;

  /// @param directory created when it is first needed; its parent must exist
  /// @param bytesMax the configured budget; 0 if only the free disk space limits it
  public Spool(Path directory, long bytesMax) {
    this.directory = directory.toAbsolutePath();
    this.bytesMax = bytesMax == 0 ? Long.MAX_VALUE : bytesMax;
  }

  /// Returns an empty file that counts for the owner with this number. The caller must close it.
  public SpoolFile newFile(int owner) {
    return new SpoolFile(this, owner);
  }

  /// Returns the bytes that are on disk.
  public synchronized long usedBytes() {
    return used - unwritten;
  }

  /// Returns the bytes that are claimed but have not arrived.
  public synchronized long reservedBytes() {
    return unwritten;
  }

  /// Returns the size above which an upload is rejected even if the spool is empty.
  public long uploadBytesMax() {
    return share(bytesMax);
  }

  /// Reserves the space for a whole upload. The caller must close the result.
  ///
  /// @throws ProblemException `upload_too_large`, `spool_full`
  public synchronized Claim claim(int owner, long bytes) {
    checkGrowth(owner, 0, bytes);
    return reclaim(owner, bytes);
  }

  /// Restores the claim of an upload that was accepted earlier, even beyond the budget.
  public synchronized Claim reclaim(int owner, long bytes) {
    usedByOwner.merge(owner, bytes, Long::sum);
    used += bytes;
    unwritten += bytes;
    return new Claim(owner, bytes);
  }

  /// Space for a file that the caller writes itself. Thread-safe.
  public final class Claim implements AutoCloseable {
    private final int owner;
    private final long bytes;
    private long written;
    private boolean closed;

    private Claim(int owner, long bytes) {
      this.owner = owner;
      this.bytes = bytes;
    }

    /// Sets the size of the file.
    public void written(long size) {
      synchronized (Spool.this) {
        if (!closed) {
          unwritten -= size - written;
          written = size;
        }
      }
    }

    @Override
    public void close() {
      synchronized (Spool.this) {
        if (!closed) {
          written(bytes);
          closed = true;
          release(owner, bytes);
        }
      }
    }
  }

  /// Returns the current budget in bytes.
  public synchronized long budgetBytes() {
    Path existing =
        Files.isDirectory(directory) ? directory : Objects.requireNonNull(directory.getParent());
    return Math.min(bytesMax, (existing.toFile().getUsableSpace() + usedBytes()) / 2);
  }

  /// Checks that an upload of this length would fit now, without reserving space.
  ///
  /// @throws ProblemException `upload_too_large`, `spool_full`
  public synchronized void check(int owner, long bytes) {
    if (bytes > SpoolFile.BUFFER_BYTES) {
      checkGrowth(owner, 0, bytes);
    }
  }

  private void checkGrowth(int owner, long size, long more) {
    if (more > share(bytesMax) - size) {
      throw UploadLimit.exceeded("bytes in the spool (ipfs.spool-bytes)", share(bytesMax));
    }
    long own = usedByOwner.getOrDefault(owner, 0L);
    long available = share(budgetBytes() - (used - own)) - own;
    if (more > available) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.BUSY,
                  ErrorCodes.SPOOL_FULL,
                  "The server has too little disk space for the upload. Retry later, or split it.")
              .with("available_bytes", Math.max(0, size + available)));
    }
  }

  private static long share(long bytes) {
    return bytes / 4 * 3;
  }

  /// Reserves more space for a file that has `size` bytes.
  synchronized void reserve(int owner, long size, long more) {
    checkGrowth(owner, size, more);
    usedByOwner.merge(owner, more, Long::sum);
    used += more;
  }

  synchronized void release(int owner, long bytes) {
    usedByOwner.computeIfPresent(owner, (_, own) -> own == bytes ? null : own - bytes);
    used -= bytes;
  }

  /// Opens a new file. The JDK unlinks it at once, so a crash leaves no data behind.
  FileChannel open() throws IOException {
    Disk.makeDirectory(directory);
    return FileChannel.open(
        directory.resolve(UUID.randomUUID().toString()),
        StandardOpenOption.CREATE_NEW,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }
}
