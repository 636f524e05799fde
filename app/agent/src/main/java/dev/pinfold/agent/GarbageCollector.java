package dev.pinfold.agent;

import dev.pinfold.agent.protocol.GarbageCollection;
import dev.pinfold.agent.protocol.GarbageCollection.State;
import dev.pinfold.agent.space.DiskBudget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs the daemon's garbage collection when the server requests it, once per collection id.
///
/// Kubo blocks all pins and unpins during a collection, which can take hours.
///
/// A scheduled collection first waits for the running transfers, and starts no new one. It never
/// interrupts a transfer, whose blocks it would delete.
final class GarbageCollector {

  private static final Logger LOG = System.getLogger(GarbageCollector.class.getName());

  /// The maximum number of freed CIDs to report. They must fit in a heartbeat.
  static final int FREED_MAX = 1_000;

  /// The start of the id of a scheduled collection. It is part of the agent protocol.
  private static final String SCHEDULED = "auto-";

  /// Longer than the default stall timeout, so that only a transfer with progress outlasts it.
  private static final Duration TRANSFERS_WAIT = Duration.ofMinutes(3);

  private static final Duration ANSWER_WAIT = Duration.ofSeconds(30);

  private final KuboClient daemon;
  private final WorkTable table;
  private final DiskBudget disk;
  private final Semaphore answers = new Semaphore(0);
  private final Runnable onChange;
  private final SynchronousQueue<String> asked = new SynchronousQueue<>();
  private final AtomicLong removed = new AtomicLong();

  private final AtomicReference<@Nullable GarbageCollection> last = new AtomicReference<>();
  private volatile @Nullable String requested;
  private volatile boolean collecting;

  /// @param onChange runs when a collection starts or finishes, and sends a heartbeat
  GarbageCollector(KuboClient daemon, WorkTable table, DiskBudget disk, Runnable onChange) {
    this.table = table;
    this.disk = disk;
    this.daemon = daemon;
    this.onChange = onChange;
  }

  /// Starts a collection, unless it was the last one to run or another is running. In the latter
  /// case the server repeats its request.
  ///
  /// @param id the collection id from a heartbeat response; null if none is requested or the server
  ///     has received the result
  void ask(@Nullable String id) {
    requested = id;
    answers.drainPermits();
    answers.release();
    GarbageCollection known = last.get();
    if (id != null && (known == null || !known.id().equals(id))) {
      asked.offer(id);
    } else if (id == null && known != null && !known.freed().isEmpty()) {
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

  /// Runs requested collections until the thread is interrupted.
  void run() throws InterruptedException {
    while (true) {
      String id = asked.take();
      removed.set(0);
      try {
        String obstacle = id.startsWith(SCHEDULED) ? prepare(id) : null;
        if (obstacle == null) {
          collect(id);
        } else {
          tell(new GarbageCollection(id, State.FAILED, 0, List.of(), obstacle));
        }
      } finally {
        table.resumeTransfers();
      }
    }
  }

  /// Waits until a scheduled collection can start. Returns null, or the reason why it cannot.
  private @Nullable String prepare(String id) throws InterruptedException {
    tell(new GarbageCollection(id, State.RUNNING, 0, List.of(), null));
    if (!table.pauseTransfers(TRANSFERS_WAIT)) {
      return "postponed, because a transfer is still running";
    }
    // The server may have withdrawn its request. The first response can be older than the wait.
    for (int i = 0; i < 2; i++) {
      answers.drainPermits();
      onChange.run();
      if (!answers.tryAcquire(ANSWER_WAIT.toNanos(), TimeUnit.NANOSECONDS)
          || !id.equals(requested)) {
        return "postponed, because the server did not confirm its request";
      }
    }
    return null;
  }

  private void collect(String id) throws InterruptedException {
    collecting = true;
    List<String> freed = new ArrayList<>();
    tell(new GarbageCollection(id, State.RUNNING, 0, freed, null));
    LOG.log(Level.INFO, "garbage collection started; pins and unpins wait until it finishes");
    try {
      daemon.repoGc(
          cid -> {
            if (removed.incrementAndGet() <= FREED_MAX) {
              freed.add(cid);
            }
          });
      disk.remeasure();
      LOG.log(Level.INFO, "garbage collection finished: removed=" + removed);
      tell(new GarbageCollection(id, State.DONE, removed.get(), freed, null));
    } catch (ProblemException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      String error = DaemonProblem.text(e);
      LOG.log(Level.WARNING, "garbage collection failed: removed=" + removed + ": " + error);
      tell(new GarbageCollection(id, State.FAILED, removed.get(), freed, error));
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
