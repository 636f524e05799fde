package dev.pinfold.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file `pins.restore-unfinished` in the data directory. It exists from the start of a restore
/// until its success, and keeps a server from starting with an empty store in between.
public final class UnfinishedRestore {

  private static final String MARKER = ".restore-unfinished";

  /// The kind of restore. The file contains its name.
  public enum Source {
    /// `pinfold restore` from a backup. The database appears only when it is complete.
    BACKUP,
    /// Like [#BACKUP], but started by `backup.restore-if-empty`, which also repeats it.
    AUTOMATIC,
    /// `pinfold restore` from a state export, which creates the database first.
    EXPORT
  }

  private UnfinishedRestore() {}

  private static Path beside(NodeConfig config, String suffix) {
    Path database = config.databaseDirectory();
    return database.resolveSibling(database.getFileName() + suffix);
  }

  /// Creates the marker, unless a database exists: a restore never changes one that is in use.
  public static void begin(NodeConfig config, Source source) throws IOException {
    if (!Database.isIn(config.databaseDirectory())) {
      Disk.makeDirectoryWithParents(config.data());
      Files.deleteIfExists(DatabaseIdFile.of(config));
      Disk.replace(beside(config, MARKER), (source.name() + "\n").getBytes(UTF_8));
    }
  }

  /// Deletes the marker.
  public static void end(NodeConfig config) throws IOException {
    if (Files.deleteIfExists(beside(config, MARKER))) {
      Disk.sync(config.data());
    }
  }

  /// Returns whether the marker is absent or belongs to an automatic restore. Otherwise an operator
  /// has chosen what to restore, and an automatic restore must not replace that choice.
  public static boolean allowsAutomatic(NodeConfig config) {
    return !Files.exists(beside(config, MARKER)) || isOf(config, Source.AUTOMATIC);
  }

  /// Returns whether `backup.restore-if-empty` repeats a restore that has not finished.
  public static boolean isRepeated(NodeConfig config) {
    return config.backup() != null && config.backup().restoreIfEmpty() && allowsAutomatic(config);
  }

  private static boolean isOf(NodeConfig config, Source source) {
    try {
      return Files.readString(beside(config, MARKER)).strip().equals(source.name());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Rejects a data directory in which a restore has not finished. Changes nothing.
  ///
  /// @throws ProblemException `restore_unfinished`
  public static void requireNone(NodeConfig config) {
    boolean missing = !Database.isIn(config.databaseDirectory());
    Path marker = beside(config, MARKER);
    if (Files.exists(marker) && (missing || isOf(config, Source.EXPORT))) {
      throw unfinished(marker);
    }
    // A restore by an earlier release leaves only its work directory.
    Path work = beside(config, ".restoring");
    if (missing && Files.exists(work)) {
      throw unfinished(work);
    }
  }

  private static ProblemException unfinished(Path marker) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.RESTORE_UNFINISHED,
            "a restore has not finished in this data directory: wait for it, or run the same"
                + " \"pinfold restore\" command again. To start without the restored pins, delete "
                + marker));
  }
}
