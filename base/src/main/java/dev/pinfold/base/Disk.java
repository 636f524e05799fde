package dev.pinfold.base;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;

/// File system helpers for durable writes and for deleting files.
public final class Disk {

  private Disk() {}

  /// Syncs a file's contents or a directory's entries to disk.
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /// Replaces a file's contents atomically and durably.
  public static void replace(Path file, byte[] content) throws IOException {
    Path next = file.resolveSibling("next." + file.getFileName());
    Files.write(next, content);
    sync(next);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.resolveSibling("."));
  }

  /// Durably creates a directory that only its owner can access, unless it exists. The parent must
  /// exist.
  public static void makeDirectory(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    try {
      if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.createDirectory(
            directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      } else {
        Files.createDirectory(directory);
      }
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
    sync(directory.resolve(".."));
  }

  /// Deletes a directory recursively, if it exists.
  public static void deleteTree(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> found = Files.walk(directory)) {
        for (Path path : found.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  /// Converts an I/O failure to the problem `disk_full` or `storage_failed`.
  ///
  /// @param doing what failed, such as "write to /tmp/runs"
  public static ProblemException failure(IOException cause, String doing) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            String.valueOf(cause.getMessage()).contains("No space left")
                ? ErrorCodes.DISK_FULL
                : ErrorCodes.STORAGE_FAILED,
            "could not " + doing + ": " + cause),
        cause);
  }

  /// Describes an I/O failure. For the most common ones, Java's message has only the file name.
  public static String reason(IOException failure) {
    return switch (failure) {
      case AccessDeniedException e -> "permission denied: " + e.getFile();
      case NoSuchFileException e -> e.getFile() + " does not exist";
      case FileAlreadyExistsException e -> e.getFile() + " already exists";
      case NotDirectoryException e -> e.getFile() + " is not a directory";
      default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    };
  }
}
