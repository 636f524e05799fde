package dev.pinfold.node.documents;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file `documents.restore-unfinished` in the data directory. It exists from the start of a
/// restore until its success, and keeps a server from creating an empty database in between.
public final class UnfinishedDocuments {

  private UnfinishedDocuments() {}

  private static Path marker(NodeConfig config) {
    return config.data().resolve("documents.restore-unfinished");
  }

  /// Creates the marker.
  ///
  /// @param automatic whether `backup.restore-if-empty` may repeat this restore
  public static void begin(NodeConfig config, boolean automatic) throws IOException {
    Disk.makeDirectoryWithParents(config.data());
    Disk.replace(marker(config), (automatic ? "AUTOMATIC\n" : "BACKUP\n").getBytes(UTF_8));
  }

  /// Deletes the marker.
  public static void end(NodeConfig config) throws IOException {
    if (Files.deleteIfExists(marker(config))) {
      Disk.sync(config.data());
    }
  }

  /// Returns false if an operator has chosen a restore point, which an automatic restore must not
  /// replace.
  public static boolean allowsAutomatic(NodeConfig config) throws IOException {
    return Files.notExists(marker(config))
        || Files.readString(marker(config)).startsWith("AUTOMATIC");
  }

  /// Rejects a data directory in which a restore of documents has not finished.
  ///
  /// @throws ProblemException `restore_unfinished`
  public static void requireNone(NodeConfig config) {
    if (Files.exists(marker(config)) && !Database.isIn(DocumentStore.localDirectory(config))) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.RESTORE_UNFINISHED,
              "a restore of the documents has not finished in this data directory: wait for it, or"
                  + " run \"pinfold restore --only documents\". To start without them, delete "
                  + marker(config)));
    }
  }
}
