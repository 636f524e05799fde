package dev.pinfold.pinbackup;

import dev.pinfold.base.Disk;
import dev.pinfold.documents.Replica;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.RestoreMark.Role;
import dev.pinfold.pins.service.Services;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/// The file `pins.restored-ROLE`, which the next server turns into a [RestoreMark]. A restore that
/// does not open the pin store leaves it. The file is empty and has the restored time as its
/// modification time, so the server needs no permission to read a file that root has created.
public final class PendingRestoreMark {
  private PendingRestoreMark() {}

  private static Path file(Path database, Role role) {
    return database.resolveSibling(database.getFileName() + ".restored-" + role.word());
  }

  /// Creates the file, except for a cluster member, whose state comes from its cluster.
  public static void write(Path database, Instant moment, Role role) throws IOException {
    if (!Replica.isIn(database)) {
      Path file = file(database, role);
      Disk.replace(file, new byte[0]);
      Files.setLastModifiedTime(file, FileTime.from(moment));
    }
  }

  /// Marks the store and deletes the file, if there is one. A store that is already a copy keeps
  /// its mark.
  public static void apply(Path database, Services services) {
    RestoreMark mark = services.work().restoreMark();
    try {
      for (Role role : Role.values()) {
        Path file = file(database, role);
        if (Files.exists(file) && !mark.isCopy()) {
          RestoreMark.set(services.registry(), Files.getLastModifiedTime(file).toInstant(), role);
          mark.reload();
        }
        if (Files.deleteIfExists(file)) {
          Disk.sync(file.toAbsolutePath().resolve("..").normalize());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot mark the store as restored", e);
    }
  }
}
