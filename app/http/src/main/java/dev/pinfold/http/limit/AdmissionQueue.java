package dev.pinfold.http.limit;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import jdk.management.VirtualThreadSchedulerMXBean;

/// Delays clients' requests while the processors are saturated, so that accepted work finishes
/// first. Agents bypass the queue, and their work displaces new requests. Callers are served
/// round-robin.
///
/// The limit applies to runnable threads and not to requests, because a request that waits for a
/// commit, a remote store or its client delays no other.
///
/// Thread-safe.
public final class AdmissionQueue {
  /// Queueing begins above this many concurrent requests. Fewer gain more from group commits.
  public static final int UNQUEUED_MAX = 64;

  /// A request that arrives this soon after the queue has formed is never rejected.
  public static final Duration BURST = Duration.ofSeconds(1);

  /// An overload ends only after a pause of this length, because rejected clients return.
  public static final Duration RECOVERY = Duration.ofSeconds(2);

  /// One request starts per interval, even if other work saturates the processors.
  public static final Duration STALL_MAX = Duration.ofMillis(10);

  /// A higher value serves more requests, but at 6 the agents already fall behind.
  private static final int RUNNABLE_PER_PROCESSOR = 4;

  /// This many requests always run. Requests that are being rejected are runnable too, and would
  /// otherwise leave so few accepted ones that they could not share their commits.
  public static final int RUNNING_PER_PROCESSOR = 8;

  /// A caller is not rejected while the average caller has this many times its requests.
  private static final int LIGHT_FACTOR = 4;

  private static final Duration POLL = Duration.ofMillis(2);

  private final int processors;
  private final LongSupplier runnable;
  private final LongSupplier nanos;

  /// The waiting requests by caller. The first caller has the next turn.
  private final SequencedMap<String, SequencedSet<CountDownLatch>> callers = new LinkedHashMap<>();

  /// The number of running and waiting requests by caller.
  private final Map<String, Integer> loads = new HashMap<>();

  private int waiting;
  private int running;
  private boolean polling;
  private long queuedFrom;
  private long queuedUntil;
  private long congestedUntil;
  private long lastStart;

  /// Creates a queue that observes the virtual threads of this process.
  public AdmissionQueue() {
    this(Runtime.getRuntime().availableProcessors(), () -> Scheduler.runnable(), System::nanoTime);
  }

  /// Creates a queue with the given count of runnable threads and monotonic clock.
  public AdmissionQueue(int processors, LongSupplier runnable, LongSupplier nanos) {
    this.processors = processors;
    this.runnable = runnable;
    this.nanos = nanos;
    this.congestedUntil = nanos.getAsLong();
    this.queuedUntil = congestedUntil;
    this.lastStart = congestedUntil;
  }

  /// Loads the management classes at the first overload instead of at startup.
  private static final class Scheduler {
    private static final VirtualThreadSchedulerMXBean BEAN =
        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

    static long runnable() {
      return BEAN.getMountedVirtualThreadCount() + BEAN.getQueuedVirtualThreadCount();
    }
  }

  /// Waits for a request's turn. If this returns true, the caller must call [#leave].
  ///
  /// @param timeout the longest wait after a burst, or zero for no limit. It does not apply while
  ///     the caller has a small part of the load, because rejecting it would relieve nothing
  /// @return false after the timeout or an interrupt, which stays set
  public boolean enter(String caller, Duration timeout) {
    if (startUncongested(caller)) {
      return true;
    }
    CountDownLatch turn = new CountDownLatch(1);
    boolean sustained = enqueue(caller, turn);
    try {
      long wait = sustained && !timeout.isZero() ? timeout.toNanos() : Long.MAX_VALUE;
      do {
        if (turn.await(wait, TimeUnit.NANOSECONDS)) {
          return true;
        }
        wait = Math.max(wait, STALL_MAX.toNanos());
      } while (isLight(caller));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return !withdraw(caller, turn);
  }

  private synchronized boolean isLight(String caller) {
    long own = loads.getOrDefault(caller, 0);
    int total = running + waiting;
    // The first case covers the recovery after a heavy caller has left.
    return (own == 1 && total <= UNQUEUED_MAX) || LIGHT_FACTOR * own * loads.size() <= total;
  }

  private void count(String caller, int change) {
    loads.merge(caller, change, (before, added) -> before + added == 0 ? null : before + added);
  }

  private synchronized boolean startUncongested(String caller) {
    long now = nanos.getAsLong();
    if (waiting > 0 || running >= UNQUEUED_MAX || now - congestedUntil < 0) {
      return false;
    }
    running++;
    count(caller, 1);
    lastStart = now;
    return true;
  }

  /// Returns whether the queue has lasted longer than a burst.
  private synchronized boolean enqueue(String caller, CountDownLatch turn) {
    callers.computeIfAbsent(caller, _ -> new LinkedHashSet<>()).add(turn);
    waiting++;
    count(caller, 1);
    dispatch();
    if (waiting > 0 && !polling) {
      Thread.ofVirtual().name("admission").start(this::poll);
      polling = true;
    }
    return nanos.getAsLong() - queuedFrom >= BURST.toNanos();
  }

  /// Returns false if the request has been started meanwhile.
  private synchronized boolean withdraw(String caller, CountDownLatch turn) {
    SequencedSet<CountDownLatch> own = callers.get(caller);
    if (own == null || !own.remove(turn)) {
      return false;
    }
    waiting--;
    count(caller, -1);
    if (own.isEmpty()) {
      callers.remove(caller);
    }
    return true;
  }

  public synchronized void leave(String caller) {
    running--;
    count(caller, -1);
    if (waiting > 0) {
      dispatch();
    }
  }

  /// Returns the number of requests that wait for their turn.
  public synchronized int waiting() {
    return waiting;
  }

  /// Polls, because the JVM does not signal that a request has blocked and freed its processor.
  private void poll() {
    while (true) {
      LockSupport.parkNanos(POLL.toNanos());
      synchronized (this) {
        dispatch();
        if (waiting == 0) {
          polling = false;
          return;
        }
      }
    }
  }

  private void dispatch() {
    long now = nanos.getAsLong();
    if (running + waiting > UNQUEUED_MAX) {
      congestedUntil = now + RECOVERY.toNanos();
    }
    for (long left = Math.min(waiting, capacity(now)); left > 0; left--) {
      Map.Entry<String, SequencedSet<CountDownLatch>> next = callers.pollFirstEntry();
      waiting--;
      running++;
      lastStart = now;
      next.getValue().removeFirst().countDown();
      if (!next.getValue().isEmpty()) {
        callers.put(next.getKey(), next.getValue());
      }
    }
    if (waiting > 0) {
      if (now - queuedUntil >= 0) {
        queuedFrom = now;
      }
      queuedUntil = now + RECOVERY.toNanos();
    }
  }

  /// Returns the number of requests that may start now.
  private long capacity(long now) {
    if (now - congestedUntil >= 0) {
      return waiting;
    }
    int overdue = now - lastStart >= STALL_MAX.toNanos() ? 1 : 0;
    int guaranteed = Math.max(RUNNING_PER_PROCESSOR * processors - running, overdue);
    return Math.max(guaranteed, (long) RUNNABLE_PER_PROCESSOR * processors - runnable.getAsLong());
  }
}
