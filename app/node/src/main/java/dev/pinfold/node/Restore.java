package dev.pinfold.node;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Lease;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.backup.PastRequests;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.node.volume.VolumeWork;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.state.StateImport;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores the configured store, which must be empty, from a state export or a backup. No server
/// may be running on it.
public final class Restore {

  private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

  private Restore() {}

  /// The result of restoring a backup.
  public record Restored(Restoration.Restored database, long pins) {}

  /// Imports a state export.
  /// @param progress receives the number of lines imported so far
  /// @throws ProblemException if the store cannot be opened or [StateImport#run] fails
  public static StateImport.Restored run(NodeConfig config, InputStream in, LongConsumer progress)
      throws IOException {
    try (Closeable _ = mount(config);
        Backends backends = new Backends(config, new NodeMetrics(), Clock.systemUTC())) {
      return StateImport.run(in, backends.configured(), progress);
    }
  }

  /// Restores a backup to a point in time.
  /// @param check may reject the restored database before it is moved into place
  /// @throws ProblemException if [Restoration#run] fails
  public static Restored run(
      NodeConfig config, Restoration from, Moment moment, Consumer<Database> check)
      throws IOException {
    try (Closeable _ = mount(config)) {
      return restore(config, from, moment, check);
    }
  }

  /// Mounts the data volume, if one is configured.
  static Closeable mount(NodeConfig config) {
    Volume volume = Volume.of(config);
    return volume == null ? () -> {} : VolumeWork.prepare(volume, config.data())::release;
  }

  private static Restored restore(
      NodeConfig config, Restoration from, Moment moment, Consumer<Database> check)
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
            });
    return new Restored(restored, pins.get());
  }

  /// Restores the latest backup if the server has no database and the archive has one. Fails if the
  /// archive cannot be read, because an empty server would report that nothing is pinned.
  static void ifEmpty(NodeConfig config, Archive archive) {
    if (Database.isIn(config.databaseDirectory())) {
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
      Restored restored = restore(config, new Restoration(archive), Moment.NEWEST, _ -> {});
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
