package dev.pinfold.agent;

import dev.pinfold.agent.protocol.EstimateRequest;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.space.DiskBudget;
import dev.pinfold.base.Interval;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.AbsentBytes;
import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.blocks.SizeHint;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tells the server how many bytes of a DAG the daemon lacks, if the whole DAG would not fit. It
/// handles one batch of requests at a time. Thread-safe.
final class SpaceEstimator {

  private static final Logger LOG = System.getLogger(SpaceEstimator.class.getName());

  /// The result for a DAG that could not be read.
  private static final long UNKNOWN = -1;

  /// The result for a DAG whose nodes may be fetched only after a garbage collection.
  private static final long DEFERRED = -2;

  /// The nodes of one DAG may use this fraction of the free space.
  private static final int BUDGET_FRACTION = 64;

  /// The nodes of all DAGs that did not fit may use this fraction of the free space.
  private static final int WASTE_FRACTION = 8;

  /// The longest time that a result waits for the repair of a corrupt block.
  private static final Duration REPAIR_WAIT = Duration.ofMinutes(10);

  /// A result that is withheld, because a corrupt block may hide blocks that the daemon has.
  private record Postponed(Cid block, Interval deadline) {}

  private final KuboBlocks blocks;
  private final Restorer restorer;
  private final Semaphore estimating;
  private final DiskBudget disk;
  private final DaemonMonitor watch;
  private final Consumer<Damage> onCorrupt;
  private final Runnable onResults;

  private List<EstimateRequest> batch = List.of();
  private Map<String, Long> results = Map.of();

  // The following fields are used only by the thread that estimates.
  private long wastedBytes;
  private long lastFreeBytes;
  private final Map<String, Postponed> postponed = new HashMap<>();
  private @Nullable Cid lastCorrupt;

  /// @param estimating excludes the [GarbageCollector]
  SpaceEstimator(
      KuboBlocks blocks,
      Restorer restorer,
      Semaphore estimating,
      DiskBudget disk,
      DaemonMonitor watch,
      Consumer<Damage> onCorrupt,
      Runnable onResults) {
    this.blocks = blocks;
    this.restorer = restorer;
    this.estimating = estimating;
    this.disk = disk;
    this.watch = watch;
    this.onCorrupt = onCorrupt;
    this.onResults = onResults;
  }

  /// Returns the results for the next heartbeat, or null while a batch is running.
  synchronized @Nullable Map<String, Long> results() {
    return batch.isEmpty() ? results : null;
  }

  /// Records the response to a heartbeat that had [#results], and starts the next batch.
  synchronized void delivered(List<EstimateRequest> next) {
    results = Map.of();
    batch = next;
    notifyAll();
  }

  void run() throws InterruptedException {
    while (true) {
      Map<String, Long> found = new LinkedHashMap<>();
      List<EstimateRequest> requests = awaitBatch();
      postponed.keySet().retainAll(requests.stream().map(EstimateRequest::cid).toList());
      try {
        for (EstimateRequest request : requests) {
          watch.awaitUp();
          if (awaitsRepair(request)) {
            continue;
          }
          lastCorrupt = null;
          long absent = estimateOrUnknown(request);
          if (lastCorrupt != null && !fitsNow(absent) && postpone(request, lastCorrupt)) {
            continue;
          }
          postponed.remove(request.cid());
          found.put(request.cid(), absent);
          if (barelyFits(absent)) {
            break;
          }
        }
        // The server compares the results with the free space in the same heartbeat.
        disk.remeasure();
        lastFreeBytes = Math.min(lastFreeBytes, disk.freeBytes());
      } finally {
        finish(found);
      }
      if (!found.isEmpty()) {
        onResults.run();
      }
    }
  }

  /// Measures the disk again, because the nodes that an estimate fetched have used space.
  private boolean fitsNow(long absent) {
    disk.remeasure();
    return absent <= disk.freeBytes();
  }

  /// Returns false if the request has waited long enough. The server repeats a request without a
  /// result, but would remember that a DAG does not fit.
  private boolean postpone(EstimateRequest request, Cid block) {
    Postponed earlier = postponed.get(request.cid());
    Interval deadline =
        earlier == null
            ? Interval.started(InstantSource.system(), REPAIR_WAIT)
            : earlier.deadline();
    postponed.put(request.cid(), new Postponed(block, deadline));
    return !deadline.isDue();
  }

  private boolean awaitsRepair(EstimateRequest request) {
    Postponed waiting = postponed.get(request.cid());
    if (waiting == null || waiting.deadline().isDue()) {
      return false;
    }
    try {
      Damage damage = BlockChecker.check(blocks, waiting.block());
      return damage != null && damage.isCorrupt();
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "cannot check a corrupt block: cid=" + waiting.block(), e);
      return true;
    }
  }

  private void recordCorrupt(Damage damage) {
    lastCorrupt = damage.block();
    onCorrupt.accept(damage);
  }

  /// Returns whether the nodes of further DAGs could take the space that a DAG needs. The server
  /// repeats the remaining requests after it has assigned this one.
  private boolean barelyFits(long absent) {
    long free = disk.freeBytes();
    return absent > 0
        && absent <= free
        && absent > free - free / WASTE_FRACTION - SizeHint.BLOCK_BYTES_MAX;
  }

  private synchronized List<EstimateRequest> awaitBatch() throws InterruptedException {
    while (batch.isEmpty()) {
      wait();
    }
    return batch;
  }

  private synchronized void finish(Map<String, Long> found) {
    results = found;
    batch = List.of();
  }

  private long estimateOrUnknown(EstimateRequest request) throws InterruptedException {
    estimating.acquire();
    try {
      if (!request.recursive()) {
        return estimateBlock(request);
      }
      long free = disk.freeBytes();
      long fromBackup = request.backup() ? estimateFromBackup(request, free) : UNKNOWN;
      return fromBackup == UNKNOWN ? estimate(request, free) : fromBackup;
    } catch (ProblemException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      LOG.log(Level.DEBUG, "cannot estimate the absent bytes: cid=" + request.cid(), e);
      return UNKNOWN;
    } finally {
      estimating.release();
    }
  }

  private long estimateBlock(EstimateRequest request) {
    Damage damage = BlockChecker.check(blocks, Cid.parse(request.cid()));
    if (damage != null && damage.isCorrupt()) {
      recordCorrupt(damage);
    }
    return damage == null ? 0 : request.sizeBytes();
  }

  /// Without a backup, the daemon's own blocks or a provider outside the fleet can still suffice.
  private long estimateFromBackup(EstimateRequest request, long free) {
    try {
      return restorer.absentBytes(request.cid(), free);
    } catch (ProblemException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      LOG.log(Level.DEBUG, "cannot read the content backup: cid=" + request.cid(), e);
      return UNKNOWN;
    }
  }

  private long estimate(EstimateRequest request, long free) {
    if (free > lastFreeBytes + wastedBytes / 2) {
      // A garbage collection has run.
      wastedBytes = 0;
    }
    lastFreeBytes = free;
    Cid root = Cid.parse(request.cid());
    AbsentBytes walk = new AbsentBytes(blocks, request.sizeBytes(), () -> {}, this::recordCorrupt);
    boolean mayFetch = wastedBytes <= free / WASTE_FRACTION;
    long absent = Long.MAX_VALUE;
    try {
      absent = walk.of(root, mayFetch ? free : 0, free / BUDGET_FRACTION);
    } finally {
      if (absent <= free - walk.fetchedBytes()) {
        disk.expect(root, request.sizeBytes());
      } else {
        wastedBytes += walk.fetchedBytes();
      }
    }
    // The server would remember that the DAG does not fit, although a collection may show it does.
    return !mayFetch && walk.hasSkippedNodes() && absent > free ? DEFERRED : absent;
  }
}
