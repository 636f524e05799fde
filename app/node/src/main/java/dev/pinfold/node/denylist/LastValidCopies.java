package dev.pinfold.node.denylist;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of the last valid version of each denylist file, so that its rules still apply if
/// the file is damaged when the server starts or becomes the leader.
///
/// @param writable false for commands, which may run as another user than the server
record LastValidCopies(Path directory, boolean writable) {

  private static final Logger LOG = LoggerFactory.getLogger(LastValidCopies.class);

  /// Serializes the writes of the gateway's and the leader's lists, which share a temporary file.
  private static final Object WRITING = new Object();

  private Path folderOf(Path file) {
    return directory.resolve(
        HexFormat.of().formatHex(Sha256.of(file.toAbsolutePath().toString()), 0, 8));
  }

  /// The copy has the file's name, which is the default name of the list.
  private Path copyOf(Path file) {
    return folderOf(file).resolve(String.valueOf(file.getFileName()));
  }

  /// Returns whether the copy exists and equals the file.
  boolean isCurrent(Path file) {
    try {
      return Files.mismatch(copyOf(file), file) == -1;
    } catch (IOException _) {
      // One of them is missing or unreadable, which loading it reports.
      return false;
    }
  }

  /// Returns the last valid version, or null if the copy is missing or equals the file.
  DenylistParser.@Nullable Parsed earlierVersion(Path file) {
    Path copy = copyOf(file);
    try {
      return !Files.exists(copy) || isCurrent(file) ? null : DenylistParser.parse(copy);
    } catch (IOException | OutOfMemoryError e) {
      LOG.warn("cannot read the last valid version of {} from {}: {}", file, copy, e.toString());
      return null;
    }
  }

  /// Copies a valid file.
  /// @param unchanged returns whether the file is still the version that was validated
  void save(Path file, BooleanSupplier unchanged) {
    if (!writable || isCurrent(file)) {
      return;
    }
    Path copy = copyOf(file);
    Path next = copy.resolveSibling(copy.getFileName() + ".new");
    Path folder = folderOf(file);
    synchronized (WRITING) {
      try {
        Files.createDirectories(folder);
        try {
          Files.copy(file, next, StandardCopyOption.REPLACE_EXISTING);
          if (unchanged.getAsBoolean()) {
            Disk.sync(next);
            Files.move(next, copy, StandardCopyOption.ATOMIC_MOVE);
            Disk.sync(folder);
          }
        } finally {
          Files.deleteIfExists(next);
        }
      } catch (IOException e) {
        LOG.warn("cannot copy the denylist {} to {}: {}", file, copy, Disk.reason(e));
      }
    }
  }
}
