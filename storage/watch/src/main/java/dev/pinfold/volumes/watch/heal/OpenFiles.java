package dev.pinfold.volumes.watch.heal;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Checks the kernel's lock table to see whether a process has a database open.
///
/// RocksDB locks a file while the database is open. Trying to acquire that lock would release it
/// for a database open in this same process, so the lock is only inspected.
final class OpenFiles {

  private static final Path LOCKS = Path.of("/proc/locks");
  private static final int INODE_FIELD = 5;

  private OpenFiles() {}

  /// @throws ProblemException `database_open`
  static void verifyClosed(Path database) {
    try {
      Object inode = Files.getAttribute(database.resolve("LOCK"), "unix:ino");
      for (String line : Files.readAllLines(LOCKS)) {
        // 1: POSIX  ADVISORY  WRITE 4711 00:2a:128 0 EOF
        String[] fields = line.strip().split("\\s+", -1);
        // Of another file system with such a number, too: better refused than damaged.
        if (fields.length > INODE_FIELD && fields[INODE_FIELD].endsWith(":" + inode)) {
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.BUSY,
                      ErrorCodes.DATABASE_OPEN,
                      "the database is open; stop the process that uses it first")
                  .with("directory", database.toString())
                  .with("process", fields[INODE_FIELD - 1]));
        }
      }
    } catch (NoSuchFileException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.NOT_A_DATABASE,
                  "the directory is not a database: it has no LOCK file")
              .with("directory", database.toString()),
          e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
