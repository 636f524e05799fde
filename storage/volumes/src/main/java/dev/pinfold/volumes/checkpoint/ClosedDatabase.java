package dev.pinfold.volumes.checkpoint;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.volumes.offline.OfflineDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Keeps a database closed by holding its lock file, without reading or writing its data.
///
/// Used by one thread. It must not be used in a process that has the database open.
final class ClosedDatabase implements AutoCloseable {

  private static final String LOCK = "LOCK";

  private final @Nullable FileChannel channel;

  private ClosedDatabase(@Nullable FileChannel channel) {
    this.channel = channel;
  }

  /// Keeps the database in a directory closed; one that is not there needs no keeping.
  ///
  /// @throws ProblemException `directory_in_use`
  static ClosedDatabase keep(Path directory) {
    Path file = directory.resolve(LOCK);
    if (!Files.exists(file)) {
      return new ClosedDatabase(null);
    }
    try {
      FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
      if (!Disk.tryLock(channel)) {
        channel.close();
        throw new ProblemException(
            Problem.of(
                Problem.Kind.BUSY,
                ErrorCodes.DIRECTORY_IN_USE,
                "the database in "
                    + directory
                    + " is open in another process: stop that process first"));
      }
      return new ClosedDatabase(channel);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The number of the last commit; null if the database cannot be opened, as may be the reason for
  /// going back.
  ///
  /// @throws ProblemException `directory_in_use`
  static @Nullable Long sequence(Path directory) {
    try (Database database =
        OfflineDatabase.open(directory, DatabaseOptions.DEFAULT.existingOnly())) {
      return database.sequence();
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.DIRECTORY_IN_USE)) {
        throw e;
      }
      return null;
    }
  }

  @Override
  public void close() {
    if (channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
