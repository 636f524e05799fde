package dev.pinfold.agent;

import dev.pinfold.agent.protocol.BackupSegment;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.space.DiskBudget;
import dev.pinfold.agent.verify.DamageLedger;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.blocks.BlockReplacer;
import dev.pinfold.content.car.CarBlocks;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Copies the blocks of a work item from the content backup to the daemon. It pins nothing: the
/// item then passes the ordinary stages, which also notice blocks that a garbage collection has
/// removed meanwhile.
///
/// Thread-safe.
final class Restorer {
  private static final Logger LOG = System.getLogger(Restorer.class.getName());

  private static final Duration SLOW = Duration.ofSeconds(1);

  /// After a slow failure, items skip the backup for this long, so that they do not queue behind
  /// it.
  private static final Duration PAUSE = Duration.ofSeconds(15);

  private static final Duration SHORTFALL_KEPT = Duration.ofHours(6);
  private static final int SHORTFALLS_MAX = 10_000;

  private final String peer;
  private final KuboBlocks blocks;
  private final Coordinator coordinator;
  private final DiskBudget disk;
  private final DamageLedger damage;
  private final Seldom throttle = new Seldom();

  /// To limit memory, only one restore downloads a segment while it imports the previous one.
  private final Semaphore prefetch = new Semaphore(1);

  /// The expiry of each [shortfall][#recordShortfall], the oldest first. Guarded by this.
  private final LinkedHashMap<String, Deadline> shortfalls = new LinkedHashMap<>();

  private volatile Deadline paused = Deadline.in(Duration.ZERO);

  Restorer(
      String peer,
      KuboBlocks blocks,
      Coordinator coordinator,
      DiskBudget disk,
      DamageLedger damage) {
    this.peer = peer;
    this.blocks = blocks;
    this.coordinator = coordinator;
    this.disk = disk;
    this.damage = damage;
  }

  /// Restores as much as the backup provides. A failure of the backup is recorded in the task and
  /// not thrown, because the network may still have the content.
  ///
  /// @param admission receives the size of the content so far before each segment is stored, and
  ///   may throw
  /// @return the size of the restored blocks
  /// @throws ProblemException `disk_full`, `interrupted`, or a failure of the daemon
  long restore(Run run, LongConsumer admission) {
    BackupSegment segment = paused.passed() ? download(run, 0) : null;
    if (segment == null) {
      return 0;
    }

    int segments = segment.segments();
    // A restore that cannot finish must not fill the disk. A repair writes only damaged blocks.
    if (segments > 1 && !damage.has(run.item.cid())) {
      BackupSegment first = segment;
      disk.claimAbsent(
              run,
              segment.pinBytes(),
              room -> absentBytes(first, next -> download(run, next), room, run::touch))
          .close();
    }
    try {
      long total = 0;
      for (int next = 1; segment != null; next++) {
        long bytes = CarBlocks.size(segment.car());
        total += bytes;
        admission.accept(total);
        if (next < segments && prefetch.tryAcquire()) {
          segment = storeWhileDownloading(run, segment.car(), bytes, next);
        } else {
          store(run, segment.car(), bytes);
          segment = next < segments ? download(run, next) : null;
        }
        run.progress(next);
      }
      run.task.restored = total > 0;
      return total;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The fetch was cancelled."),
          e);
    }
  }

  /// Records that the backup lacks blocks of a DAG, for which the disk has no space. The next
  /// attempts must claim that space first. Otherwise each would restore the blocks below the gap,
  /// which garbage collection then removes.
  synchronized void recordShortfall(String cid) {
    shortfalls.putLast(cid, Deadline.in(SHORTFALL_KEPT));
    if (shortfalls.size() > SHORTFALLS_MAX) {
      shortfalls.pollFirstEntry();
    }
  }

  synchronized void forgetShortfall(String cid) {
    shortfalls.remove(cid);
  }

  synchronized boolean hasShortfall(String cid) {
    Deadline expiry = shortfalls.get(cid);
    return expiry != null && !expiry.passed();
  }

  /// Returns the size of the backed-up blocks that the daemon lacks, or any size above `room`.
  ///
  /// @throws ProblemException if the backup cannot be read
  long absentBytes(String cid, long room) {
    IntFunction<@Nullable BackupSegment> read = next -> coordinator.backupSegment(peer, cid, next);
    return absentBytes(coordinator.backupSegment(peer, cid, 0), read, room, () -> {});
  }

  /// @param read returns a segment by its number, or null to end the count
  private long absentBytes(
      BackupSegment first,
      IntFunction<@Nullable BackupSegment> read,
      long room,
      Runnable progress) {
    long total = 0;
    BackupSegment segment = first;
    for (int next = 1; segment != null; next++) {
      total += absentBytes(segment.car(), progress);
      segment = next < first.segments() && total <= room ? read.apply(next) : null;
    }
    return total;
  }

  private long absentBytes(byte[] car, Runnable progress) {
    return CarBlocks.size(
        car,
        block -> {
          progress.run();
          return !blocks.has(block.toString());
        });
  }

  /// Releases the [#prefetch] permit.
  private @Nullable BackupSegment storeWhileDownloading(Run run, byte[] car, long bytes, int next)
      throws InterruptedException {
    FutureTask<@Nullable BackupSegment> download = new FutureTask<>(() -> download(run, next));
    try {
      Thread.ofVirtual().name("pinfold-agent-download").start(download);
      store(run, car, bytes);
      return download.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the download of a segment failed", e);
    } finally {
      download.cancel(true);
      prefetch.release();
    }
  }

  /// Returns null if the download fails.
  private @Nullable BackupSegment download(Run run, int number) {
    Deadline slow = Deadline.in(SLOW);
    try {
      run.task.restoreFailed = false;
      return coordinator.backupSegment(peer, run.item.cid(), number);
    } catch (ProblemException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      if (slow.passed()) {
        paused = Deadline.in(PAUSE);
      }
      if (e.problem().kind() != Problem.Kind.NOT_FOUND) {
        String reason = DaemonProblem.text(e);
        run.task.restoreFailed = true;
        String line = "cannot read the content backup: cid=" + run.item.cid() + ": " + reason;
        throttle.say("download", more -> LOG.log(Level.WARNING, line + more));
      }
      return null;
    }
  }

  private void store(Run run, byte[] car, long bytes) throws InterruptedException {
    boolean repair = damage.has(run.item.cid());
    // A damaged segment may have no blocks left.
    if (!repair && bytes > 0) {
      try (DiskBudget.Claim _ = disk.claimAbsent(run, bytes, _ -> absentBytes(car, run::touch))) {
        blocks.importCar(car);
      }
    }
    if (repair || damage.suspectsAnyBlock()) {
      Map<Cid, byte[]> damaged =
          CarBlocks.select(
              car,
              block ->
                  (repair || damage.suspects(block)) && BlockChecker.check(blocks, block) != null);
      for (Map.Entry<Cid, byte[]> block : damaged.entrySet()) {
        // The replacement of a corrupt file needs no further space.
        BlockChecker.Damage found = BlockChecker.check(blocks, block.getKey());
        long needed = found != null && found.isCorrupt() ? 0 : block.getValue().length;
        try (DiskBudget.Claim _ = disk.claimBytes(run, needed)) {
          new BlockReplacer(blocks).overwrite(block.getKey(), block.getValue(), run::touch);
        }
        // Otherwise, new damage to the block would count as known, and start no search.
        if (BlockChecker.check(blocks, block.getKey()) == null) {
          damage.forgetBlock(block.getKey());
        }
      }
    }
  }
}
