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

/// Fills the empty store that a configuration names, from an exported state or from a backup. No
/// server may run on it.
public final class Restore {

  private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

  private Restore() {}

  /// What came of a backup.
  public record Restored(Restoration.Restored database, long pins) {}

  /// Puts all lines of a state.
  ///
  /// @param progress is told how many lines are done
  /// @throws ProblemException what [StateImport#run] throws, and what opening the store does
  public static StateImport.Restored run(NodeConfig config, InputStream in, LongConsumer progress)
      throws IOException {
    try (Closeable _ = mount(config);
        Backends backends = new Backends(config, new NodeMetrics(), Clock.systemUTC())) {
      return StateImport.run(in, backends.configured(), progress);
    }
  }

  /// Restores a moment of a backup.
  ///
  /// @param check may refuse the database before it takes its place
  /// @throws ProblemException what [Restoration#run] throws
  public static Restored run(
      NodeConfig config, Restoration from, Moment moment, Consumer<Database> check)
      throws IOException {
    try (Closeable _ = mount(config)) {
      return restore(config, from, moment, check);
    }
  }

  /// Makes the volume of the data ready, if there is one.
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

  /// Restores the newest moment where a server has no database, and the archive has one. A server
  /// that cannot tell does not start: an empty one would answer that nothing is pinned.
  static void ifEmpty(NodeConfig config, Archive archive) {
    if (Database.isIn(config.databaseDirectory())) {
      return;
    }
    if (archive.database() == null && archive.timeline().isEmpty()) {
      LOG.warn("there is no database, and no backup at {}: beginning empty", archive.location());
      return;
    }
    try {
      LOG.info(
          "there is no database: restoring {}, once its last writer is known to be gone",
          archive.location());
      Lease.awaitEnd(archive);
      Restored restored = restore(config, new Restoration(archive), Moment.NEWEST, _ -> {});
      LOG.atInfo()
          .addKeyValue("moment", restored.database.time())
          .addKeyValue("commit", restored.database.commit())
          .addKeyValue("pins", restored.pins)
          .log("the backup is restored");
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              "storage_failed",
              "the backup was not restored: " + Disk.reason(e)),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, "interrupted", "the backup was not restored"), e);
    }
  }
}
