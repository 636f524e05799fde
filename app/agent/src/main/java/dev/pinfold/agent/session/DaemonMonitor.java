package dev.pinfold.agent.session;

import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.base.Backoff;
import dev.pinfold.base.Interval;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Tracks the health and state of the IPFS daemon by probing it periodically. Other classes report
/// failed calls immediately, and probes are more frequent during an outage.
///
/// Repository sizes are measured separately, because that takes minutes on a large repository and
/// must not delay work.
public final class DaemonMonitor {

  private static final Logger LOG = System.getLogger(DaemonMonitor.class.getName());

  private static final Heartbeat.Daemon UNKNOWN =
      new Heartbeat.Daemon(false, "not probed yet", "", List.of(), "", -1, -1);

  /// A longer gap between probes, as in a suspended agent, can hide a reboot of the daemon's host.
  private static final Duration REBOOT_MIN = Duration.ofSeconds(10);

  private final KuboClient daemon;
  private final AgentOptions.Times times;
  private final Backoff backoff;
  private final Counter.Board counters;
  private final Runnable onChange;
  private final Runnable onRestart;
  private final Signal look = new Signal();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changes = lock.newCondition();

  /// Written under the lock.
  private volatile Heartbeat.Daemon state = UNKNOWN;

  private volatile @Nullable String storageFault;

  /// @param onChange runs when the daemon's state, error or peer id changes, and when its sizes
  ///   become known or it becomes full or ceases to be
  /// @param onRestart runs when the daemon returns from an outage, has a new peer id, or may have
  ///   restarted unobserved
  public DaemonMonitor(
      KuboClient daemon,
      AgentOptions.Times times,
      Backoff backoff,
      Counter.Board counters,
      Runnable onChange,
      Runnable onRestart) {
    this.daemon = daemon;
    this.times = times;
    this.backoff = backoff;
    this.counters = counters;
    this.onChange = onChange;
    this.onRestart = onRestart;
  }

  public Heartbeat.Daemon state() {
    return state;
  }

  /// Probes the daemon until the thread is interrupted.
  public void run() throws InterruptedException {
    Duration gapMax = Collections.max(List.of(REBOOT_MIN, times.probe().plusSeconds(2)));
    Interval unobserved = new Interval(InstantSource.system(), gapMax);
    while (true) {
      try {
        KuboClient.Id id = daemon.id();
        if (unobserved.isDue() && state.up()) {
          LOG.log(
              Level.WARNING,
              "the daemon may have restarted between two probes; verifying all pins");
          onRestart.run();
        }
        unobserved.restart();
        set(last ->
            new Heartbeat.Daemon(
                true,
                null,
                id.peerId(),
                id.addresses(),
                id.agentVersion(),
                last.freeBytes(),
                last.repoBytes()));
        backoff.reset();
        look.await(times.probe());
      } catch (ProblemException e) {
        if (Thread.interrupted()) {
          throw (InterruptedException) new InterruptedException().initCause(e);
        }
        lost(e);
        look.await(Collections.min(List.of(backoff.next(), times.probe())));
      }
    }
  }

  /// Records a measurement of the repository.
  public void setSizes(long freeBytes, long repoBytes) {
    set(last ->
        new Heartbeat.Daemon(
            last.up(),
            last.error(),
            last.ipfsPeerId(),
            last.addresses(),
            last.version(),
            freeBytes,
            repoBytes));
  }

  /// Waits until the daemon is up.
  public void awaitUp() throws InterruptedException {
    lock.lock();
    try {
      while (!state.up()) {
        changes.await();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the daemon is known to be up or down, or until the timeout.
  public void awaitFirstProbe(Duration timeout) throws InterruptedException {
    awaitWhile(UNKNOWN::equals, timeout);
  }

  /// Waits until a daemon that is up has been measured, or until the timeout.
  public void awaitFirstSizes(Duration timeout) throws InterruptedException {
    awaitWhile(now -> now.up() && now.freeBytes() < 0, timeout);
  }

  private void awaitWhile(Predicate<Heartbeat.Daemon> waiting, Duration timeout)
      throws InterruptedException {
    long nanos = timeout.toNanos();
    lock.lock();
    try {
      while (waiting.test(state) && nanos > 0) {
        nanos = changes.awaitNanos(nanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Marks the daemon as down after a call could not reach it.
  public void lost(ProblemException failure) {
    set(last -> down(last, DaemonProblem.text(failure)));
  }

  /// Keeps the daemon down while its storage has a fault, even if it responds to probes.
  ///
  /// @param fault the reason, or null if the storage works
  public void setStorageFault(@Nullable String fault) {
    storageFault = fault;
    if (fault != null) {
      set(UnaryOperator.identity());
    }
  }

  private static Heartbeat.Daemon down(Heartbeat.Daemon last, String reason) {
    return new Heartbeat.Daemon(
        false,
        reason,
        last.ipfsPeerId(),
        last.addresses(),
        last.version(),
        last.freeBytes(),
        last.repoBytes());
  }

  private void set(UnaryOperator<Heartbeat.Daemon> change) {
    Heartbeat.Daemon last;
    Heartbeat.Daemon now;
    lock.lock();
    try {
      last = state;
      now = change.apply(last);
      String fault = storageFault;
      if (fault != null) {
        now = down(now, fault);
      }
      state = now;
      boolean measured = last.repoBytes() < 0 && now.repoBytes() >= 0;
      if (last.up() != now.up()
          || measured
          || (last.freeBytes() == 0) != (now.freeBytes() == 0)
          || !Objects.equals(last.error(), now.error())
          || !last.ipfsPeerId().equals(now.ipfsPeerId())) {
        onChange.run();
        changes.signalAll();
      }
    } finally {
      lock.unlock();
    }
    // The initial state is "down". A first failure does not change it, but must still be logged.
    boolean begins = last.equals(UNKNOWN);
    if (now.up() && !last.up()) {
      LOG.log(Level.INFO, "daemon is up: version=" + now.version());
    } else if (!now.up() && (last.up() || begins)) {
      LOG.log(Level.WARNING, "daemon is down; work is paused: " + now.error());
    }
    boolean replaced = !last.ipfsPeerId().equals(now.ipfsPeerId());
    if (now.up() && !last.ipfsPeerId().isEmpty() && (!last.up() || replaced)) {
      if (replaced) {
        LOG.log(
            Level.WARNING, "daemon has a new peer id; verifying all pins: id=" + now.ipfsPeerId());
      }
      onRestart.run();
    }
    if (!now.up() && last.up()) {
      counters.count(Counter.DAEMON_OUTAGES);
      look.raise();
    }
  }
}
