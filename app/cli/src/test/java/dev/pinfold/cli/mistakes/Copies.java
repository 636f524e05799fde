package dev.pinfold.cli.mistakes;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Timeline;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.Disk;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.replication.Survivor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Reads what a disk or the backup really contains. The data of a sequence is a set of owners.
///
/// @param location the backup's directory
record Copies(Path location, byte[] key, Path scratch) {

  /// The content of one copy.
  record Content(String database, Set<String> owners) {}

  private static Content of(Database database) {
    return new Content(
        database.identity(),
        new TreeSet<>(new DocumentRegistry(database).list("owners", "", 1_000).keySet()));
  }

  /// Reads a stopped server's database, and converts it to a standalone one if it is a replica.
  static Content onDisk(NodeConfig config) {
    if (Replica.isIn(config.databaseDirectory())) {
      try (Survivor survivor = survivor(config)) {
        survivor.secede(_ -> {});
      }
    }
    try (Database database =
        Database.open(config.databaseDirectory(), config.database().existingOnly())) {
      return of(database);
    }
  }

  static Survivor survivor(NodeConfig config) {
    return new Survivor(config.memberDirectory(), config.databaseDirectory(), config.database());
  }

  private Archive archive() {
    return new Archive(new DirectoryTarget(location), key);
  }

  private List<Timeline.Stretch> windows() {
    try (Archive archive = archive()) {
      return archive.timeline().stretches();
    }
  }

  /// Returns the timeline of the backup's latest recovery window.
  String timeline() {
    return windows().getLast().branch();
  }

  /// Reads the latest restorable state. A new timeline has none until its first base backup.
  Content newestInBackup() throws IOException {
    return atEndOf(windows().getLast());
  }

  private Content atEndOf(Timeline.Stretch window) throws IOException {
    try (Archive archive = archive()) {
      new Restoration(archive)
          .run(Moment.at(window.to()).in(window.branch()), scratch, (_, _) -> {});
      try (Database database = Database.open(scratch)) {
        return of(database);
      }
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  /// Returns those of `owners` that are in no recovery window of the backup.
  Set<String> notInBackup(Set<String> owners) throws IOException {
    Set<String> missing = new TreeSet<>(owners);
    for (Timeline.Stretch window : windows().reversed()) {
      if (!missing.isEmpty()) {
        missing.removeAll(atEndOf(window).owners());
      }
    }
    return missing;
  }
}
