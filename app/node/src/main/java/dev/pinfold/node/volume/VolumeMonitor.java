package dev.pinfold.node.volume;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.replica.ReplicaStatus;
import dev.pinfold.volumes.replica.Replicator;
import dev.pinfold.volumes.spec.WatchSpec;
import dev.pinfold.volumes.watch.Watcher;
import dev.pinfold.volumes.watch.heal.Healer;
import dev.pinfold.volumes.watch.heal.Journal;
import dev.pinfold.volumes.watch.measure.Kstat;
import dev.pinfold.volumes.watch.measure.Measuring;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Monitors the host's volumes as the volumes file specifies: all datasets under the root, and
/// their pool. If several servers on a host share the file, only the first monitors, to avoid
/// duplicate alerts.
/// Monitoring failures are logged and never stop the server.
/// Thread-safe.
final class VolumeMonitor implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(VolumeMonitor.class);
  private static final String LOCK = "lock";

  private final Watcher watcher;
  private final FileChannel lock;

  private VolumeMonitor(Watcher watcher, FileChannel lock) {
    this.watcher = watcher;
    this.lock = lock;
  }

  /// Starts monitoring.
  /// @param work supplies the leader's work, or null while this server is a follower
  /// @return null if this server does not monitor
  static @Nullable VolumeMonitor start(
      Volume volume, Path data, Supplier<@Nullable VolumeWork> work, Clock clock) {
    WatchSpec spec = volume.spec().watch();
    if (spec.every().isZero()) {
      return null;
    }
    FileChannel lock = lock(spec.state(), data);
    if (lock == null) {
      return null;
    }
    try {
      Measuring measuring =
          new Measuring(new Kstat(Kstat.LINUX), List.of(volume.spec().root()), clock);
      Healer healer =
          new Healer(
              volume.zfs().tool(),
              measuring,
              new Others(volume, work, clock),
              Journal.in(spec.state()),
              clock);
      Watcher watcher =
          new Watcher(spec, measuring, () -> lags(work.get(), clock.instant()), healer);
      watcher.start();
      return new VolumeMonitor(watcher, lock);
    } catch (RuntimeException e) {
      LOG.error("cannot start volume monitoring directory={}", spec.state(), e);
      release(lock);
      return null;
    }
  }

  /// Acquires the monitoring lock. Returns null if another server holds it or the directory is not
  /// writable.
  private static @Nullable FileChannel lock(Path state, Path data) {
    try {
      Files.createDirectories(state);
      if (state.toRealPath().startsWith(data.toRealPath())) {
        // Monitoring would hang together with the pool whose failure it should report.
        LOG.warn(
            "watch.state is on the monitored volume; move it to another disk directory={}", state);
      }
      FileChannel channel =
          FileChannel.open(
              state.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (Disk.tryLock(channel)) {
        return channel;
      }
      channel.close();
      LOG.info("another server on this host monitors the volumes directory={}", state);
    } catch (IOException e) {
      LOG.error(
          "cannot start volume monitoring; set watch.state to a directory that the server can"
              + " write to",
          e);
    }
    return null;
  }

  /// Returns the lag of each replica. For a replica with no data yet, that is the time since
  /// replication started.
  private static Map<String, Duration> lags(@Nullable VolumeWork work, Instant now) {
    Map<String, Duration> lags = new TreeMap<>();
    if (work != null) {
      for (ReplicaStatus one : work.replicas()) {
        lags.put(
            one.replica() + "/" + one.shard(),
            one.lag(now).orElse(Duration.between(work.started(), now)));
      }
    }
    return lags;
  }

  /// The repair actions that other server components provide.
  private record Others(Volume volume, Supplier<@Nullable VolumeWork> work, Clock clock)
      implements Healer.Others {

    @Override
    public void resumeSend() {
      VolumeWork leading = work.get();
      Replicator replicator = leading == null ? null : leading.replicator();
      if (replicator == null) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CONFLICT, ErrorCodes.NO_REPLICAS, "this server has no ZFS replicas"));
      }
      replicator.retry();
    }

    @Override
    public String prune() {
      VolumeWork leading = work.get();
      // A follower still has the checkpoints from its terms as the leader.
      CheckpointScheduler checkpoints =
          leading == null
              ? new CheckpointScheduler(
                  volume, () -> null, new CheckpointMetrics(), clock, () -> false)
              : leading.checkpoints();
      return checkpoints.pruneNow() + " bytes reclaimed";
    }

    @Override
    public List<Path> copies(Path database) {
      // Replicas are unmounted and the local database is open, so an operator must do this repair.
      return List.of();
    }
  }

  /// Returns the last monitoring result, or null before the first one.
  Watcher.@Nullable Found last() {
    return watcher.last();
  }

  /// Stops monitoring promptly, even if a pool is unresponsive.
  @Override
  public void close() {
    watcher.close();
    release(lock);
  }

  private static void release(FileChannel lock) {
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn("cannot release the volume monitoring lock", e);
    }
  }
}
