package dev.pinfold.node.doctor;

import dev.pinfold.base.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Checks that the data directory is usable. Never run this in the process that has the database
/// open: probing the lock file would release the lock.
final class DataCheck {

  private static final String SUBJECT = "data directory";
  private static final long FREE_NEEDED = 256L << 20;
  private static final long FREE_WANTED = 5L << 30;

  private DataCheck() {}

  /// @param running whether a Pinfold server is running on this configuration's listeners
  static List<Finding> examine(Path data, Path database, boolean running) {
    List<Finding> findings = new ArrayList<>();
    Path existing = Disk.closestExisting(data);
    if (!Files.isDirectory(existing)) {
      findings.add(
          Finding.failed(
              SUBJECT, existing + " is not a directory", "set the key `data` to a directory"));
      return findings;
    }
    findings.add(writable(data, existing));
    if (Files.isDirectory(database)) {
      findings.add(lock(database, running));
    }
    findings.add(space(existing));
    return findings;
  }

  private static Finding writable(Path data, Path existing) {
    try {
      Files.delete(Files.createTempFile(existing, ".pinfold-doctor", ""));
    } catch (IOException | SecurityException _) {
      return Finding.failed(
          SUBJECT,
          existing + " is not writable",
          "grant write access to the user that runs Pinfold, or change the key `data`");
    }
    return Finding.ok(
        SUBJECT,
        Files.exists(data)
            ? data + " is writable"
            : data + " does not exist and can be created in " + existing);
  }

  private static Finding lock(Path database, boolean running) {
    Path file = database.resolve("LOCK");
    if (!Files.exists(file) || !isHeld(file)) {
      return Finding.ok(SUBJECT, "no process has the database open");
    }
    return running
        ? Finding.ok(SUBJECT, "the running server has the database open")
        : Finding.failed(
            SUBJECT,
            "another process has the database in " + database + " open",
            "stop that process (find it with `fuser "
                + file
                + "`); only one process can open the database");
  }

  /// A shared lock cannot be acquired while the storage engine holds its exclusive lock.
  private static boolean isHeld(Path file) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
      return lock == null;
    } catch (OverlappingFileLockException _) {
      return true;
    } catch (IOException _) {
      // Access to the directory is checked separately.
      return false;
    }
  }

  private static Finding space(Path existing) {
    try {
      long free = Files.getFileStore(existing).getUsableSpace();
      String found = String.format(Locale.ROOT, "%.1f GiB free", free / (double) (1L << 30));
      if (free < FREE_NEEDED) {
        return Finding.failed(
            "disk space", found, "free disk space; writes fail when the disk is full");
      }
      return free < FREE_WANTED
          ? Finding.warning("disk space", found, "keep at least 5 GiB free")
          : Finding.ok("disk space", found);
    } catch (IOException e) {
      return Finding.warning(
          "disk space", "cannot determine free space: " + e.getMessage(), "check it with `df`");
    }
  }
}
