package dev.pinfold.agent.pool;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.BackupSegment;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Digests;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.protocol.ScrubState;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.LogText;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Syncs the pool before each batch that reports a replica, so that a reported replica survives a
/// power failure. Kubo syncs a pin, but not its blocks. Thread-safe.
public final class SyncingCoordinator implements Coordinator {

  private static final Logger LOG = System.getLogger(SyncingCoordinator.class.getName());

  private final Coordinator server;
  private final ZfsDataset dataset;
  private final Duration backoff;
  private final Seldom throttle = new Seldom();

  public SyncingCoordinator(Coordinator server, ZfsDataset dataset, Duration backoff) {
    this.server = server;
    this.dataset = dataset;
    this.backoff = backoff;
  }

  @Override
  public List<Acknowledgement.Answer> acknowledge(String peer, List<Acknowledgement> batch) {
    if (batch.stream().anyMatch(each -> each.state() == Acknowledgement.State.PINNED)) {
      awaitSync();
    }
    return server.acknowledge(peer, batch);
  }

  @Override
  public List<Drift.Answer> drift(String peer, List<Drift> batch) {
    if (batch.stream().anyMatch(Drift::held)) {
      awaitSync();
    }
    return server.drift(peer, batch);
  }

  private void awaitSync() {
    try {
      while (!trySync()) {
        Thread.sleep(backoff);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The sync was cancelled."), e);
    }
  }

  private boolean trySync() {
    try {
      dataset.sync();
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
