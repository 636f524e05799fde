package dev.pinfold.volumes.watch.heal;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// One entry in the list of damaged files printed by `zpool status -v`.
///
/// @param text the entry as printed
/// @param path the mounted file, or null if it is in a snapshot, unmounted, or metadata
public record DamagedFile(String text, @Nullable Path path) {

  private static final String TABLE = ".sst";

  /// Reads a line.
  public static DamagedFile parse(String text) {
    // DATASET@SNAPSHOT:/PATH, DATASET:<0x2>, <metadata>:<0x0>
    return new DamagedFile(text, text.startsWith("/") ? Path.of(text) : null);
  }

  /// Whether it is a table of RocksDB, which never changes after it was written.
  public boolean isTable() {
    return path != null && path.getFileName().toString().endsWith(TABLE);
  }
}
