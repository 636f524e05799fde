package dev.pinfold.base;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Creates the temporary files of this process: in the directory that a server has chosen, and
/// otherwise in `java.io.tmpdir`.
///
/// Thread-safe.
public final class TemporaryFiles {
  private static final String PREFIX = "pinfold-temp-";

  /// A process ID would not do, because it repeats in a restarted container.
  private static final String OWN_PREFIX =
      PREFIX + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";

  private static final AtomicReference<@Nullable Path> CHOSEN = new AtomicReference<>();

  private TemporaryFiles() {}

  /// Chooses the directory until the returned action runs. The directory is created on first use,
  /// so its file system can be mounted later.
  public static Runnable use(Path directory) {
    CHOSEN.set(directory);
    return () -> CHOSEN.compareAndSet(directory, null);
  }

  /// Returns the chosen directory if it is writable, and otherwise `java.io.tmpdir`.
  public static Path directory() {
    Path chosen = CHOSEN.get();
    return chosen != null && (chosen.toFile().mkdirs() || Files.isWritable(chosen))
        ? chosen
        : Path.of(System.getProperty("java.io.tmpdir"));
  }

  /// Creates an empty file that only this user can access. The caller deletes it.
  public static Path createFile(String purpose) throws IOException {
    return Files.createTempFile(directory(), OWN_PREFIX + purpose, "");
  }

  /// Creates a directory that only this user can access. The caller deletes it.
  public static Path createDirectory(String purpose) throws IOException {
    return Files.createTempDirectory(directory(), OWN_PREFIX + purpose);
  }

  /// Deletes the temporary files that other processes have left in a directory, if it exists.
  public static void removeStale(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, PREFIX + "*")) {
      for (Path entry : entries) {
        if (!String.valueOf(entry.getFileName()).startsWith(OWN_PREFIX)) {
          Disk.deleteTree(entry);
        }
      }
    }
  }
}
