package dev.pinfold.cli.command;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/// Writes files that contain secrets. They are created readable by their owner only.
public final class PrivateFile {

  private static final boolean HAS_RIGHTS =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  private PrivateFile() {}

  /// Creates a new file.
  ///
  /// @throws ProblemException `file_exists` or another file error
  public static void write(Path file, String text) {
    try {
      Files.writeString(Disk.createPrivate(file), text);
    } catch (IOException e) {
      throw new ProblemException(Failures.file(file.toString(), e), e);
    }
  }

  /// Replaces a file's contents atomically and durably, and keeps its owner, group and permissions.
  public static void replace(Path link, String text) throws IOException {
    Path file = link.toRealPath();
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.copy(file, next, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
    Files.writeString(next, text);
    Disk.sync(next);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    Disk.sync(file.resolveSibling("."));
  }

  /// Makes a file readable by its directory's group, if that group differs from the file's own.
  public static void share(Path file, Path folder) {
    if (!HAS_RIGHTS) {
      return;
    }
    try {
      GroupPrincipal group = Files.readAttributes(folder, PosixFileAttributes.class).group();
      PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
      if (!group.equals(view.readAttributes().group())) {
        view.setGroup(group);
        view.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
      }
    } catch (IOException e) {
      throw new ProblemException(Failures.file(file.toString(), e), e);
    }
  }

  /// Fails if the file exists. Call this before an operation whose result must be saved to the
  /// file.
  ///
  /// @throws ProblemException `file_exists`
  public static void requireAbsent(Path file) {
    if (Files.exists(file)) {
      String name = file.toString();
      throw new ProblemException(Failures.file(name, new FileAlreadyExistsException(name)));
    }
  }

  /// Creates a directory that only its owner can access, unless it exists.
  public static void folder(Path folder) {
    try {
      if (!Files.isDirectory(folder)) {
        Disk.makeDirectories(folder);
      }
    } catch (IOException e) {
      throw new ProblemException(Failures.file(folder.toString(), e), e);
    }
  }
}
