package dev.pinfold.content.kubo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes a daemon's blocks to disk. By default Kubo syncs a pin but not its blocks, and it has no
/// call that syncs them.
///
/// Only the file system of the blocks is synced if it is known, and otherwise all file systems.
/// Callers that arrive during a sync share the next one. Thread-safe.
public final class DiskSync {

  private static final Logger LOG = System.getLogger(DiskSync.class.getName());

  /// A sync of these file systems does not reach the page cache of the daemon's machine.
  private static final Pattern REMOTE_TYPES = Pattern.compile("nfs.*|cifs|smb.*|9p|fuse\\..*");

  private final KuboClient daemon;
  private final @Nullable Path directory;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicLong started = new AtomicLong();

  // The following fields are guarded by the lock.
  private long finished;
  private boolean possible = true;
  private long failed;
  private String failure = "";

  /// @param directory a directory on the file system of the blocks, or null to find one. With it,
  ///     the daemon counts as local whatever its address, as in another container
  public DiskSync(KuboClient daemon, @Nullable Path directory) {
    this.daemon = daemon;
    this.directory = directory;
  }

  /// Returns true when the blocks that the daemon stored before the call are on disk. Returns false
  /// at once if they cannot be synced from this machine.
  ///
  /// @throws ProblemException `daemon_failed` if the disk reports an error, or `interrupted`
  public boolean sync() {
    long needed = started.get() + 1;
    try {
      lock.lockInterruptibly();
      try {
        if (finished < needed) {
          run(started.incrementAndGet());
        }
        // Linux reports a failed write only once, so a later sync proves nothing for this caller.
        if (failed >= needed) {
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.UNAVAILABLE,
                      ErrorCodes.DAEMON_FAILED,
                      "The IPFS daemon's blocks could not be written to disk.")
                  .with("said", failure));
        }
        return possible;
      } finally {
        lock.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The sync was cancelled."), e);
    }
  }

  private void run(long number) throws InterruptedException {
    String obstacle = null;
    try {
      if (daemon.isLocal() || isOnLocalFileSystem(directory)) {
        String error = flush(directory == null ? findBlocks() : directory);
        if (error != null) {
          failed = number;
          // The server recognizes the errors of a disk in Go's spelling.
          int reason = error.lastIndexOf(':') + 1;
          failure = error.substring(0, reason) + error.substring(reason).toLowerCase(Locale.ROOT);
        }
      } else {
        obstacle = "the daemon's address is not local";
      }
    } catch (IOException e) {
      obstacle = e.getMessage();
    }
    if (obstacle != null && possible) {
      LOG.log(
          Level.WARNING,
          "cannot sync the IPFS daemon's disk, so a power failure can lose new blocks unless its"
              + " Datastore.Spec has \"sync\": true: "
              + obstacle);
    }
    possible = obstacle == null;
    finished = number;
  }

  private static boolean isOnLocalFileSystem(@Nullable Path path) throws IOException {
    return path != null && !REMOTE_TYPES.matcher(Files.getFileStore(path).type()).matches();
  }

  /// Returns the directory of the blocks, or null if it is uncertain. The daemon's path can name
  /// another repository here, so the repository must announce the address that this client uses.
  @Nullable Path findBlocks() {
    try {
      Path repository = Path.of(daemon.ipfsPath());
      Path blocks = repository.resolve("blocks");
      return repository.isAbsolute()
              && Files.isDirectory(blocks)
              && isAddressOf(daemon.api(), Files.readString(repository.resolve("api")).strip())
          ? blocks
          : null;
    } catch (IOException | InvalidPathException | ProblemException e) {
      LOG.log(Level.DEBUG, "cannot find the daemon's repository; syncing all file systems", e);
      return null;
    }
  }

  private static boolean isAddressOf(URI api, String multiaddress) {
    return multiaddress.equals(api.toString()) || multiaddress.endsWith("/tcp/" + api.getPort());
  }

  /// Syncs the file system of a directory, or all file systems.
  ///
  /// @return the error of the disk, or null
  /// @throws IOException if the command `sync` is not usable
  private static @Nullable String flush(@Nullable Path path)
      throws IOException, InterruptedException {
    if (path != null) {
      String error = execute(List.of("sync", "-f", path.toAbsolutePath().toString()));
      // Other errors mean that the directory cannot be opened, or that the option is unknown.
      if (error == null || error.contains("error syncing")) {
        return error;
      }
    }
    String error = execute(List.of("sync"));
    if (error != null) {
      throw new IOException(error);
    }
    return null;
  }

  /// Returns the output of a command that fails, and otherwise null.
  private static @Nullable String execute(List<String> command)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("LC_ALL", "C");
    Process process = builder.start();
    try {
      return process.waitFor() == 0
          ? null
          : new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    } finally {
      process.destroy();
    }
  }
}
