package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Lease;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.store.UnfinishedRestore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.service.RestoreMark;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores the database in the data directory from a backup archive.
public final class BackupRestore {

  private static final Logger LOG = LoggerFactory.getLogger(BackupRestore.class);

  private BackupRestore() {}

  /// The result of restoring a backup.
  public record Restored(Restoration.Restored database, long pins) {}

  /// Restores a point in time and suspends unpinning. The data directory must be mounted and
  /// marked by [UnfinishedRestore#begin].
  public static Restored restore(
      NodeConfig config,
      Restoration from,
      Moment moment,
      Consumer<Database> check,
      Consumer<String> warnings)
      throws IOException {
    AtomicLong pins = new AtomicLong();
    Restoration.Restored restored =
        from.run(
            moment,
            config.databaseDirectory(),
            (database, found) -> {
              check.accept(database);
              pins.set(new PastRequests(database, config).pins());
              RestoreMark.set(new DocumentRegistry(database), found.time());
            },
            warnings);
    UnfinishedRestore.end(config);
    return new Restored(restored, pins.get());
  }

  /// Restores the latest backup if the server has no database and the archive has one. Fails if the
  /// archive cannot be read, because an empty server would report that nothing is pinned.
  static void ifEmpty(NodeConfig config, Archive archive) {
    if (Database.isIn(config.databaseDirectory()) || !UnfinishedRestore.allowsAutomatic(config)) {
      return;
    }
    if (archive.database() == null && archive.timeline().isEmpty()) {
      LOG.warn(
          "no database found and no backup at {}; starting with an empty store",
          archive.location());
      return;
    }
    try {
      LOG.info(
          "no database found; restoring from {} after the previous writer's lease ends",
          archive.location());
      Lease.awaitEnd(archive);
      UnfinishedRestore.begin(config, UnfinishedRestore.Source.AUTOMATIC);
      Restored restored =
          restore(config, new Restoration(archive), Moment.NEWEST, _ -> {}, LOG::warn);
      LOG.atInfo()
          .addKeyValue("moment", restored.database.time())
          .addKeyValue("commit", restored.database.commit())
          .addKeyValue("pins", restored.pins)
          .log("backup restored");
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              "storage_failed",
              "cannot restore the backup: " + Disk.reason(e)),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, "interrupted", "the restore was interrupted"), e);
    }
  }
}
