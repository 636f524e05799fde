package dev.pinfold.documents.storage;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The exclusive lock on a database directory. It uses RocksDB's lock file, and is held from before
/// RocksDB opens the database until after it has closed it.
///
/// A file lock belongs to the process and is released as soon as any handle to the file is closed.
/// A second attempt in the same process is therefore rejected before it opens the file.
///
/// Safe for use by many threads.
final class DirectoryLock implements AutoCloseable {

  static final String NAME = "LOCK";

  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final FileChannel file;

  private DirectoryLock(Path directory, FileChannel file) {
    this.directory = directory;
    this.file = file;
  }

  /// @throws ProblemException `directory_in_use`
  static DirectoryLock of(Path directory) throws IOException {
    Path real = directory.toRealPath();
    if (!HELD.add(real)) {
      throw inUse(directory);
    }
    FileChannel file = null;
    DirectoryLock lock = null;
    try {
      file =
          FileChannel.open(real.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (file.tryLock() == null) {
        throw inUse(directory);
      }
      lock = new DirectoryLock(real, file);
      return lock;
    } finally {
      if (lock == null) {
        HELD.remove(real);
        if (file != null) {
          file.close();
        }
      }
    }
  }

  private static ProblemException inUse(Path directory) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.BUSY,
            ErrorCodes.DIRECTORY_IN_USE,
            "the database in " + directory + " is already open in this or another process"));
  }

  @Override
  public void close() throws IOException {
    try {
      file.close();
    } finally {
      HELD.remove(directory);
    }
  }
}
