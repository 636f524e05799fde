package dev.pinfold.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `pins.id` in the data directory. It repeats the database's id for commands that must
/// not open the database, because a server may be using it.
public final class DatabaseIdFile {

  private static final Logger LOG = LoggerFactory.getLogger(DatabaseIdFile.class);

  private DatabaseIdFile() {}

  static Path of(NodeConfig config) {
    Path database = config.databaseDirectory();
    return database.resolveSibling(database.getFileName() + ".id");
  }

  /// Returns the id, or null if there is no database or no server has recorded its id.
  public static @Nullable String read(NodeConfig config) throws IOException {
    return Database.isIn(config.databaseDirectory()) && Files.exists(of(config))
        ? new String(Files.readAllBytes(of(config)), UTF_8).strip()
        : null;
  }

  /// Records the id. A failure is only logged, so that a server can start on a full disk.
  static void write(NodeConfig config, Database database) {
    try {
      if (!database.identity().equals(read(config))) {
        Disk.replace(of(config), (database.identity() + "\n").getBytes(UTF_8));
      }
    } catch (IOException e) {
      LOG.warn("cannot write {}: {}", of(config), Disk.reason(e));
    }
  }
}
