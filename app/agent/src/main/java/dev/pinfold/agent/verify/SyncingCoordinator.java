package dev.pinfold.agent.verify;

import dev.pinfold.agent.pool.ZfsDataset;
import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.BackupSegment;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Digests;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.OtherPinsRequest;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.protocol.ProtectedPins;
import dev.pinfold.agent.protocol.ScrubState;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.LogText;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.DiskSync;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Syncs the daemon's disk before each batch that reports a replica, so that a reported replica
/// survives a power failure. If the disk is out of reach, the reports omit `synced`, and the
/// [Confirmer] waits for the writeback of the daemon's operating system. Thread-safe.
public final class SyncingCoordinator implements Coordinator {

  private static final Logger LOG = System.getLogger(SyncingCoordinator.class.getName());

  private final Coordinator server;
  private final DiskSync disk;
  private final @Nullable ZfsDataset dataset;
  private final ConfirmationState confirmation;
  private final Function<ProblemException, String> describe;
  private final Duration backoff;
  private final Seldom throttle = new Seldom();

  /// @param dataset if not null, its pool is synced instead of `disk`
  /// @param describe returns the error to report for a failed sync
  public SyncingCoordinator(
      Coordinator server,
      DiskSync disk,
      @Nullable ZfsDataset dataset,
      ConfirmationState confirmation,
      Function<ProblemException, String> describe,
      Duration backoff) {
    this.server = server;
    this.disk = disk;
    this.dataset = dataset;
    this.confirmation = confirmation;
    this.describe = describe;
    this.backoff = backoff;
  }

  @Override
  public List<Acknowledgement.Answer> acknowledge(String peer, List<Acknowledgement> batch) {
    return server.acknowledge(
        peer, batch.stream().anyMatch(Acknowledgement::needsSync) ? afterSync(batch) : batch);
  }

  /// Reports the new replicas as failed if the disk could not write them.
  private List<Acknowledgement> afterSync(List<Acknowledgement> batch) {
    try {
      if (sync()) {
        return batch.stream().map(each -> each.needsSync() ? each.asSynced() : each).toList();
      }
      confirmation.markDirty();
      return batch;
    } catch (ProblemException e) {
      if (!DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        throw e;
      }
      String reason = describe.apply(e);
      throttle.say(
          "sync", more -> LOG.log(Level.WARNING, "cannot sync new replicas: " + reason + more));
      return batch.stream()
          .map(each -> each.isPinned() ? each.asFailed(reason) : each.withRoot(0))
          .toList();
    }
  }

  @Override
  public List<Drift.Answer> drift(String peer, List<Drift> batch) {
    boolean synced = batch.stream().anyMatch(Drift::held) && sync();
    if (!synced && batch.stream().anyMatch(Drift::hashed)) {
      awaitWriteback();
    }
    return server.drift(
        peer, batch.stream().map(each -> synced && each.held() ? each.asSynced() : each).toList());
  }

  /// An upload can have replaced a corrupt block just before its hash.
  private void awaitWriteback() {
    confirmation.markDirty();
  }

  /// See [DiskSync#sync]. A ZFS pool that cannot write is awaited, and the heartbeats report it.
  public boolean sync() {
    if (dataset == null) {
      return disk.sync();
    }
    awaitSync(dataset);
    return true;
  }

  private void awaitSync(ZfsDataset pool) {
    try {
      while (!trySync(pool)) {
        Thread.sleep(backoff);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The sync was cancelled."), e);
    }
  }

  private boolean trySync(ZfsDataset pool) {
    try {
      pool.sync();
      return true;
    } catch (ProblemException | UncheckedIOException e) {
      String line =
          "cannot sync the ZFS pool, so new replicas are not reported: " + LogText.line(e);
      throttle.say("sync", more -> LOG.log(Level.WARNING, line + more));
      return false;
    }
  }

  @Override
  public Heartbeat.Answer heartbeat(Heartbeat heartbeat) {
    return server.heartbeat(heartbeat);
  }

  @Override
  public List<WorkItem> work(String peer, int max, Duration wait) {
    return server.work(peer, max, wait);
  }

  @Override
  public List<WorkItem> work(String peer, int max, int perGroup, Duration wait) {
    return server.work(peer, max, perGroup, wait);
  }

  @Override
  public Placement.Page placements(String peer, @Nullable String after, int max) {
    return server.placements(peer, after, max);
  }

  @Override
  public Placement.Page placements(String peer, BitSet buckets, @Nullable String after, int max) {
    return server.placements(peer, buckets, after, max);
  }

  @Override
  public @Nullable Digests digests(String peer) {
    return server.digests(peer);
  }

  @Override
  public ProtectedPins protectedPins(String peer, @Nullable String after) {
    return server.protectedPins(peer, after);
  }

  @Override
  public List<String> denied(String peer, List<String> cids, boolean blocks) {
    return server.denied(peer, cids, blocks);
  }

  @Override
  public void otherPins(String peer, OtherPinsRequest.Result result) {
    server.otherPins(peer, result);
  }

  @Override
  public Map<String, String> export(String peer, String id, InputStream body) {
    return server.export(peer, id, body);
  }

  @Override
  public BackupSegment backupSegment(String peer, String cid, int number) {
    return server.backupSegment(peer, cid, number);
  }

  @Override
  public @Nullable ScrubState scrub(String peer, @Nullable ScrubState report) {
    return server.scrub(peer, report);
  }
}
