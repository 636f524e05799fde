package dev.pinfold.documents.storage;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Converts RocksDB and file system failures to problems.
final class StorageFailure {

  private StorageFailure() {}

  static ProblemException unwritable(Path directory, @Nullable IOException cause) {
    Problem problem =
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.DIRECTORY_UNWRITABLE,
            "cannot write to the directory "
                + directory
                + (cause == null ? "" : " (" + cause.getClass().getSimpleName() + ")")
                + ": check that it is a directory, and check its owner and permissions");
    return cause == null ? new ProblemException(problem) : new ProblemException(problem, cause);
  }

  static ProblemException opening(RocksDBException e, Path directory) {
    String text = String.valueOf(e.getMessage());
    if (text.contains("Read-only file system") || text.contains("Permission denied")) {
      return new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.DIRECTORY_UNWRITABLE,
              "cannot write to the directory " + directory + ": " + text),
          e);
    }
    return of(e, "open the database in " + directory);
  }

  static ProblemException of(RocksDBException e, String doing) {
    Status status = e.getStatus();
    String text = "could not " + doing + ": " + e.getMessage();
    if (status != null && status.getCode() == Status.Code.Corruption) {
      return new ProblemException(
          Problem.of(Problem.Kind.CORRUPT, ErrorCodes.STORAGE_CORRUPT, text), e);
    }
    if (text.contains("No space left")
        || (status != null && status.getSubCode() == Status.SubCode.NoSpace)) {
      return new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.DISK_FULL,
              text + "; free disk space, then reopen the database"),
          e);
    }
    return new ProblemException(
        Problem.of(Problem.Kind.UNAVAILABLE, ErrorCodes.STORAGE_FAILED, text), e);
  }

  static ProblemException of(IOException e, String doing) {
    return Disk.failure(e, doing);
  }
}
