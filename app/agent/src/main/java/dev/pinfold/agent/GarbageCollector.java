package dev.pinfold.agent;

import dev.pinfold.agent.protocol.GarbageCollection;
import dev.pinfold.agent.protocol.GarbageCollection.State;
import dev.pinfold.agent.space.DiskBudget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.blocks.DeniedBlocks;
import dev.pinfold.content.blocks.GuardedCollection;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the daemon's garbage collection when the server requests it, once per collection id.
///
/// Kubo blocks all pins and unpins during a collection, which can take hours.
///
/// A collection waits for the running transfers, and starts only after a complete
/// [CollectionCheck]. It is cancelled at any step if the server withdraws its request.
final class GarbageCollector {

  private static final Logger LOG = System.getLogger(GarbageCollector.class.getName());

  /// The maximum number of freed CIDs to report. They must fit in a heartbeat.
  static final int FREED_MAX = 1_000;

  /// The start of the id of a scheduled collection. It is part of the agent protocol.
  private static final String SCHEDULED = "auto-";

  /// The start of the id of a collection that runs only if the daemon has denied blocks.
  private static final String PURGE = "purge-";

  /// Longer than the default stall timeout, so that only a transfer with progress outlasts it.
  private static final Duration TRANSFERS_WAIT = Duration.ofMinutes(3);

  private static final Duration ANSWER_WAIT = Duration.ofSeconds(30);
  private static final String WITHDRAWN = "cancelled, because the server withdrew its request";

  private final KuboClient daemon;
  private final WorkTable table;
  private final Semaphore estimating;
  private final DiskBudget disk;
  private final CollectionCheck check;
  private final Consumer<Damage> onCorrupt;
  private final Semaphore answers = new Semaphore(0);
  private final Runnable onChange;
  private final SynchronousQueue<String> asked = new SynchronousQueue<>();
  private final AtomicLong removed = new AtomicLong();

  private final AtomicReference<@Nullable GarbageCollection> last = new AtomicReference<>();
  private final AtomicReference<@Nullable Thread> cancellable = new AtomicReference<>();
  private volatile @Nullable String requested;
  private volatile boolean collecting;

  /// @param estimating excludes the [SpaceEstimator], which would fetch blocks after their check
  /// @param onChange runs when a collection starts or finishes, and sends a heartbeat
  GarbageCollector(
      KuboClient daemon,
      WorkTable table,
      Semaphore estimating,
      DiskBudget disk,
      CollectionCheck check,
      Consumer<Damage> onCorrupt,
      Runnable onChange) {
    this.check = check;
    this.onCorrupt = onCorrupt;
    this.table = table;
    this.estimating = estimating;
    this.disk = disk;
    this.daemon = daemon;
    this.onChange = onChange;
  }

  /// Starts a collection, unless it was the last one to run or another is running. In the latter
  /// case the server repeats its request.
  ///
  /// @param id the collection id from a heartbeat response; null if none is requested or the server
  ///   has received the result
  void ask(@Nullable String id) {
    requested = id;
    answers.drainPermits();
    answers.release();
    if (id == null) {
      cancel();
    }
    GarbageCollection known = last.get();
    if (id != null && (known == null || !known.id().equals(id))) {
      asked.offer(id);
    } else if (id == null
        && known != null
        && !(known.freed().isEmpty() && known.containing().isEmpty())) {
      last.compareAndSet(
          known,
          new GarbageCollection(
              known.id(), known.state(), known.removed(), List.of(), known.error()));
    }
  }

  /// Returns the running or most recent collection, or null if there has been none.
  @Nullable GarbageCollection last() {
    GarbageCollection known = last.get();
    return known == null || known.state() != State.RUNNING
        ? known
        : new GarbageCollection(known.id(), State.RUNNING, removed.get(), List.of(), null);
  }

  boolean running() {
    return collecting;
  }

  private void cancel() {
    Thread thread = cancellable.getAndSet(null);
    if (thread != null) {
      thread.interrupt();
    }
  }

  /// Runs requested collections until the thread is interrupted.
  void run() throws InterruptedException {
    while (true) {
      String id = asked.take();
      removed.set(0);
      tell(new GarbageCollection(id, State.RUNNING, 0, List.of(), null));
      List<String> freed = new ArrayList<>();
      Map<String, String> containing = new HashMap<>();
      GuardedCollection collection = new GuardedCollection(daemon, onCorrupt);
      String error =
          runCancellably(() ->
              id.startsWith(PURGE)
                  ? purge(id, collection, containing)
                  : collect(id, collection, freed::add));
      removeGuards(collection);
      if (error == null) {
        LOG.log(Level.INFO, "garbage collection finished: removed=" + removed);
      } else {
        LOG.log(Level.WARNING, "garbage collection failed: removed=" + removed + ": " + error);
      }
      State state = error == null ? State.DONE : State.FAILED;
      tell(new GarbageCollection(id, state, removed.get(), freed, containing, error));
      table.resumeTransfers();
    }
  }

  /// Runs the steps of a collection in a thread that [#cancel] can interrupt. Returns null, or the
  /// reason why they failed.
  private @Nullable String runCancellably(Callable<@Nullable String> steps)
      throws InterruptedException {
    FutureTask<@Nullable String> result = new FutureTask<>(steps);
    cancellable.set(Thread.ofVirtual().name("pinfold-agent-collection").start(result));
    try {
      String error = result.get();
      return error != null && cancellable.get() == null ? WITHDRAWN : error;
    } catch (ExecutionException e) {
      if (cancellable.get() == null) {
        return WITHDRAWN;
      }
      if (e.getCause() instanceof ProblemException problem) {
        return DaemonProblem.text(problem);
      }
      LOG.log(Level.ERROR, "internal error in a garbage collection", e);
      return String.valueOf(e.getCause());
    } finally {
      cancel();
    }
  }

  private @Nullable String purge(
      String id, GuardedCollection collection, Map<String, String> containing)
      throws InterruptedException {
    DeniedBlocks denied = check.deniedBlocks(daemon);
    if (!denied.begin()) {
      return null;
    }
    collection.purging(denied);
    // Nothing reads the freed CIDs of a purge, and a heartbeat has room for only one list.
    String obstacle = collect(id, collection, _ -> {});
    if (obstacle == null && collection.obstacle() != null) {
      return "the blocks below the denied roots remain: " + collection.obstacle();
    }
    List<String> left = obstacle == null ? denied.finish() : List.of();
    if (left.isEmpty()) {
      return obstacle;
    }
    // The search can take hours, and deletes nothing.
    removeGuards(collection);
    collecting = false;
    onChange.run();
    table.resumeTransfers();
    containing.putAll(denied.pinsContaining(left, collection));
    return DeniedBlocks.describe(left);
  }

  /// Returns null, or the reason why the collection did not start.
  private @Nullable String collect(String id, GuardedCollection collection, Consumer<String> freed)
      throws InterruptedException {
    Duration wait = id.startsWith(SCHEDULED) ? TRANSFERS_WAIT : daemon.timeouts().collect();
    if (!table.pauseTransfers(wait)
        || !estimating.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
      return "postponed, because a transfer is still running";
    }
    try {
      return checkAndCollect(id, collection, freed);
    } finally {
      estimating.release();
    }
  }

  private @Nullable String checkAndCollect(
      String id, GuardedCollection collection, Consumer<String> freed) throws InterruptedException {
    collecting = true;
    onChange.run();
    LOG.log(Level.INFO, "garbage collection started; pins and unpins wait until it finishes");
    try {
      check.run(collection);
    } catch (ProblemException e) {
      return "not started, because the check of the pins failed: " + DaemonProblem.text(e);
    }
    if (!isConfirmed(id)) {
      return "postponed, because the server did not confirm its request";
    }
    collection.collect(cid -> {
      if (removed.incrementAndGet() <= FREED_MAX) {
        freed.accept(cid);
      }
    });
    disk.remeasure();
    return null;
  }

  /// Returns whether the server still requests a collection. The first response can be older than
  /// the check.
  private boolean isConfirmed(String id) throws InterruptedException {
    for (int i = 0; i < 2; i++) {
      answers.drainPermits();
      onChange.run();
      if (!answers.tryAcquire(ANSWER_WAIT.toNanos(), TimeUnit.NANOSECONDS)
          || !id.equals(requested)) {
        return false;
      }
    }
    return true;
  }

  private static void removeGuards(GuardedCollection collection) {
    try {
      collection.close();
    } catch (ProblemException e) {
      LOG.log(
          Level.WARNING,
          "cannot remove the temporary pins of a garbage collection; the next one removes them: "
              + DaemonProblem.text(e));
    }
  }

  private void tell(GarbageCollection now) {
    if (now.state() != State.RUNNING) {
      collecting = false;
    }
    last.set(now);
    onChange.run();
  }
}
