package dev.pinfold.node.volume;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.metrics.CheckpointMetrics;
import dev.pinfold.volumes.keys.Keys;
import dev.pinfold.volumes.replica.PausedSnapshots;
import dev.pinfold.volumes.replica.Promotion;
import dev.pinfold.volumes.replica.ReplicaStatus;
import dev.pinfold.volumes.replica.Replicator;
import dev.pinfold.volumes.replica.Side;
import dev.pinfold.volumes.replica.TargetRetention;
import dev.pinfold.volumes.spec.Grid;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.ZfsCommand;
import dev.pinfold.volumes.watch.Watcher;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the server's ZFS dataset. It loads the encryption key before the database opens and
/// unloads it after the database closes. In between it runs checkpoints, ZFS replication and volume
/// monitoring.
/// Thread-safe once started.
public final class VolumeWork implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(VolumeWork.class);

  private final Volume volume;
  private final Path data;
  private final boolean loadedKey;
  private @Nullable CheckpointScheduler checkpointing;
  private @Nullable Replicator replicator;
  private volatile @Nullable VolumeMonitor watching;

  private VolumeWork(Volume volume, Path data, boolean loadedKey) {
    this.volume = volume;
    this.data = data;
    this.loadedKey = loadedKey;
  }

  /// Prepares a dataset for writing.
  /// @param data the server's data directory
  /// @throws ProblemException `dataset_fenced` if a replica was promoted, or if the dataset is
  ///     missing or unmounted, or its key is unusable
  public static VolumeWork prepare(Volume volume, Path data) {
    DatasetName dataset = volume.place().dataset();
    Promotion.verifyWritable(new Side(volume.zfs(), dataset));
    VolumeWork work = new VolumeWork(volume, data, loadKey(volume, dataset));
    try {
      volume.verifyMounted(data);
    } catch (RuntimeException e) {
      work.release();
      throw e;
    }
    return work;
  }

  private static boolean loadKey(Volume volume, DatasetName dataset) {
    Keys keys = new Keys(volume.zfs());
    if (volume.shard().key() == null || keys.isLoaded(dataset)) {
      return false;
    }
    keys.load(dataset, volume.shard().key());
    LOG.atInfo().addKeyValue("dataset", dataset).log("encryption key loaded");
    volume.zfs().tool().run(ZfsCommand.zfs(dataset, "mount", dataset));
    return true;
  }

  /// Starts checkpoints, replication and monitoring.
  /// @param database supplies the database on the dataset, or null while no store uses it
  public void start(Supplier<@Nullable Database> database, CheckpointMetrics metrics, Clock clock) {
    CheckpointScheduler checkpoints = new CheckpointScheduler(volume, database, metrics, clock);
    checkpointing = checkpoints;
    checkpoints.start();
    Database open = database.get();
    if (open != null && !volume.spec().replicas().isEmpty()) {
      replicate(open, clock);
    }
    watching = VolumeMonitor.start(volume, data, replicator, checkpoints, clock);
  }

  private void replicate(Database open, Clock clock) {
    String shard = volume.shard().name();
    // The other shards in the file are replicated by their own servers.
    Replicator started =
        new Replicator(
            volume.spec().only(volume.shard()),
            new PausedSnapshots(volume.spec(), volume.zfs().tool(), Map.of(shard, open), clock),
            new TargetRetention(Grid.parse(volume.spec().checkpoints().keep())),
            clock);
    replicator = started;
    started.start();
  }

  /// Returns the checkpoint scheduler.
  public @Nullable CheckpointScheduler checkpointing() {
    return checkpointing;
  }

  /// Returns the status of each ZFS replica.
  public List<ReplicaStatus> replicas() {
    Replicator running = replicator;
    return running == null ? List.of() : running.statuses();
  }

  /// Returns the last monitoring result. Null before the first one, or if this server does not
  /// monitor.
  public Watcher.@Nullable Found watched() {
    VolumeMonitor running = watching;
    return running == null ? null : running.last();
  }

  /// Stops monitoring, checkpoints and replication. A running checkpoint completes, and a running
  /// send resumes after the next startup. The database must still be open.
  @Override
  public void close() {
    VolumeMonitor running = watching;
    if (running != null) {
      // Stop monitoring first, or it would report and repair the effects of the shutdown.
      running.close();
    }
    if (replicator != null) {
      replicator.close();
    }
    if (checkpointing != null) {
      checkpointing.close();
    }
  }

  /// Unloads the key if this instance loaded it. The database must be closed.
  public void release() {
    if (!loadedKey) {
      return;
    }
    DatasetName dataset = volume.place().dataset();
    try {
      volume.zfs().tool().run(ZfsCommand.zfs(dataset, "unmount", dataset));
      new Keys(volume.zfs()).unload(dataset);
      LOG.atInfo().addKeyValue("dataset", dataset).log("encryption key unloaded");
    } catch (ProblemException e) {
      // Another process is using the dataset. This must not prevent shutdown.
      LOG.atWarn()
          .setCause(e)
          .addKeyValue("dataset", dataset)
          .log("cannot unload the encryption key; run `pinfold zfs key unload`");
    }
  }
}
