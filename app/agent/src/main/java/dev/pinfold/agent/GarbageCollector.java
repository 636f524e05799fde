package dev.pinfold.agent;

import dev.pinfold.agent.protocol.GarbageCollection;
import dev.pinfold.agent.protocol.GarbageCollection.State;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs the daemon's garbage collection when the server requests it, once per collection id.
///
/// Kubo blocks all pins and unpins during a collection, which can take hours.
final class GarbageCollector {

  private static final Logger LOG = System.getLogger(GarbageCollector.class.getName());

  /// The maximum number of freed CIDs to report. They must fit in a heartbeat.
  static final int FREED_MAX = 1_000;

  private final KuboClient daemon;
  private final Runnable onChange;
  private final SynchronousQueue<String> asked = new SynchronousQueue<>();
  private final AtomicLong removed = new AtomicLong();

  private final AtomicReference<@Nullable GarbageCollection> last = new AtomicReference<>();

  /// @param onChange runs when a collection starts or finishes
  GarbageCollector(KuboClient daemon, Runnable onChange) {
    this.daemon = daemon;
    this.onChange = onChange;
  }

  /// Starts a collection, unless it was the last one to run or another is running. In the latter
  /// case the server repeats its request.
  ///
  /// @param id the collection id from a heartbeat response; null if none is requested or the server
  ///     has received the result
  void ask(@Nullable String id) {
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
    GarbageCollection known = last.get();
    return known != null && known.state() == State.RUNNING;
  }

  /// Runs requested collections until the thread is interrupted.
  void run() throws InterruptedException {
    while (true) {
      collect(asked.take());
    }
  }

  private void collect(String id) throws InterruptedException {
    removed.set(0);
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
    last.set(now);
    onChange.run();
  }
}
