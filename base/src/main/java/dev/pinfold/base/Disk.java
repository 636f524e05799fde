package dev.pinfold.base;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// File system helpers for durable writes, private files and deleting files. A file with
/// credentials or tenants' data is created private, or inside a private directory.
public final class Disk {

  private static final String DIRECTORY = "rwx------";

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
      Files.createDirectory(directory, permissions(directory, DIRECTORY));
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
    sync(directory.resolve(".."));
  }

  /// Creates a directory and its missing parents, which only their owner can access.
  public static Path makeDirectories(Path directory) throws IOException {
    return Files.createDirectories(directory, permissions(directory, DIRECTORY));
  }

  /// Opens a file for writing. If the options create it, only its owner can access it.
  public static FileChannel openPrivate(Path file, OpenOption... options) throws IOException {
    Set<OpenOption> all = new HashSet<>(List.of(options));
    all.add(StandardOpenOption.WRITE);
    return FileChannel.open(file, all, permissions(file, "rw-------"));
  }

  /// Creates an empty file that only its owner can access. It must not exist.
  public static Path createPrivate(Path file) throws IOException {
    openPrivate(file, StandardOpenOption.CREATE_NEW).close();
    return file;
  }

  /// Restricts a directory that a library has created to its owner.
  public static void restrict(Path directory) throws IOException {
    if (hasPermissions(directory)) {
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(DIRECTORY));
    }
  }

  private static boolean hasPermissions(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static FileAttribute<?>[] permissions(Path path, String text) {
    return hasPermissions(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text))
        }
        : new FileAttribute<?>[0];
  }

  /// Creates a directory as [#makeDirectory] does, and its missing parents with default
  /// permissions.
  public static void makeDirectoryWithParents(Path directory) throws IOException {
    Files.createDirectories(directory.toAbsolutePath().resolve("..").normalize());
    makeDirectory(directory);
  }

  /// Returns the absolute form of a path, or of its closest ancestor that exists.
  public static Path closestExisting(Path path) {
    Path place = path.toAbsolutePath();
    while (!Files.exists(place) && place.getParent() != null) {
      place = place.getParent();
    }
    return place;
  }

  /// Locks a file until its channel closes. Returns false if this or another process has the lock.
  public static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException _) {
      return false;
    }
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
