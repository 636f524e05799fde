package dev.pinfold.agent.pool;

import dev.pinfold.agent.protocol.PoolState;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.base.LogText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.kubo.DaemonProblem;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Measures the pool on a thread of its own, so that a hanging command delays no heartbeat. A
/// faulted pool becomes an outage of the daemon, which servers of all versions understand.
///
/// Thread-safe.
public final class PoolMonitor {

  private static final Logger LOG = System.getLogger(PoolMonitor.class.getName());
  private static final int PROBES_PER_MEASUREMENT = 5;

  /// The time after which a running measurement makes the last one void.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ZfsDataset dataset;
  private final DaemonMonitor daemon;
  private final Duration interval;
  private final Runnable onChange;
  private final Deadline expiry;
  private final CountDownLatch measured = new CountDownLatch(1);
  private volatile PoolState last;

  /// @param onChange runs when the pool's health changes
  public PoolMonitor(ZfsDataset dataset, DaemonMonitor daemon, Duration probe, Runnable onChange) {
    this.dataset = dataset;
    this.daemon = daemon;
    this.interval = probe.multipliedBy(PROBES_PER_MEASUREMENT);
    this.onChange = onChange;
    this.expiry = Deadline.in(interval.plus(TIMEOUT));
    this.last =
        new PoolState(
            dataset.name(),
            PoolState.Health.UNKNOWN,
            "the ZFS pool has not been measured yet",
            null);
  }

  /// Returns the current state without blocking.
  public PoolState state() {
    return expiry.passed() ? unknown("a command has not returned") : last;
  }

  /// Waits for the first measurement, or until the timeout.
  public void awaitFirst(Duration timeout) throws InterruptedException {
    if (!measured.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      LOG.log(Level.INFO, "the first measurement of the ZFS pool is still running");
    }
  }

  /// Measures the pool until the thread is interrupted.
  public void run() throws InterruptedException {
    while (true) {
      PoolState now = measure();
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      PoolState before = state();
      last =
          now.statistics() == null
              ? new PoolState(now.dataset(), now.health(), now.detail(), before.statistics())
              : now;
      expiry.extend();
      daemon.setStorageFault(now.health() == PoolState.Health.FAULTED ? now.detail() : null);
      measured.countDown();
      if (!now.detail().equals(before.detail())) {
        boolean online = now.health() == PoolState.Health.ONLINE;
        LOG.log(
            online ? Level.INFO : Level.WARNING,
            online ? "the ZFS pool is online: dataset=" + now.dataset() : now.detail());
        onChange.run();
      }
      Thread.sleep(interval);
    }
  }

  private PoolState measure() {
    try {
      return dataset.measure();
    } catch (ProblemException e) {
      return unknown(DaemonProblem.text(e));
    } catch (UncheckedIOException e) {
      return unknown(LogText.line(e));
    }
  }

  /// Only a successful measurement ends a fault.
  private PoolState unknown(String reason) {
    PoolState known = last;
    return new PoolState(
        dataset.name(),
        known.health() == PoolState.Health.FAULTED ? known.health() : PoolState.Health.UNKNOWN,
        "cannot measure the ZFS pool: " + reason,
        known.statistics());
  }
}
