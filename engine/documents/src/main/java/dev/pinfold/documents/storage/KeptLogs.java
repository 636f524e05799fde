package dev.pinfold.documents.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The write-ahead logs that RocksDB no longer needs but retains for journal readers.
final class KeptLogs {

  private KeptLogs() {}

  static Path folder(Path database) {
    return database.resolve("archive");
  }

  /// Deletes those with smaller numbers, which nobody reads any more.
  static void dropBefore(Path database, long number) {
    for (Path log : list(database)) {
      if (LogSurvey.number(log) < number) {
        try {
          Trash.delete(log);
        } catch (IOException e) {
          throw StorageFailure.of(e, "delete " + log);
        }
      }
    }
  }

  /// Deletes the oldest, so that the others have no more bytes than that.
  static void dropBeyond(Path database, long bytes) {
    long sum = 0;
    for (Path log : list(database).reversed()) {
      sum += log.toFile().length();
      if (sum > bytes) {
        drop(log);
      }
    }
  }

  private static List<Path> list(Path database) {
    try {
      return Files.isDirectory(folder(database)) ? LogSurvey.logs(folder(database), 0) : List.of();
    } catch (IOException e) {
      throw StorageFailure.of(e, "read the journal in " + database);
    }
  }

  private static void drop(Path log) {
    try {
      Files.deleteIfExists(log);
    } catch (IOException e) {
      throw StorageFailure.of(e, "delete " + log);
    }
  }
}
