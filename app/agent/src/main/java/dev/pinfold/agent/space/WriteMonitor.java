package dev.pinfold.agent.space;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.session.Signal;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.content.blocks.GuardNode;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Multihash;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Detects a disk that rejects writes. After a storage error, it stores a new block and a pin and
/// syncs them, and repeats this until it succeeds.
///
/// Thread-safe.
public final class WriteMonitor {

  /// The start of the errors that a fault of the disk has caused. It is part of the agent protocol.
  private static final String FAULT = "the peer's disk has failed: ";

  private static final Logger LOG = System.getLogger(WriteMonitor.class.getName());
  private static final String PIN = Objects.requireNonNull(GuardNode.inline(List.of(), "probe"));
  private static final int PROBES_PER_TEST = 5;

  private final KuboClient daemon;
  private final DaemonMonitor monitor;
  private final Duration interval;
  private final Runnable onChange;
  private final Signal suspicion = new Signal();
  private volatile @Nullable String error;

  /// @param onChange runs when the disk starts or ceases to reject writes
  public WriteMonitor(KuboClient daemon, DaemonMonitor monitor, Duration probe, Runnable onChange) {
    this.daemon = daemon;
    this.monitor = monitor;
    this.interval = probe.multipliedBy(PROBES_PER_TEST);
    this.onChange = onChange;
  }

  /// Returns the error of the last test, or null if the disk accepts writes.
  public @Nullable String error() {
    return error;
  }

  /// Returns the error to report for failed work. A storage error also starts a test.
  public String describe(ProblemException failure) {
    if (!DaemonProblem.isStorageError(failure)) {
      return DaemonProblem.text(failure);
    }
    suspicion.raise();
    return FAULT + DaemonProblem.text(failure);
  }

  /// Tests the disk until the thread is interrupted.
  ///
  /// @param sync writes the daemon's blocks to disk
  public void run(Runnable sync) throws InterruptedException {
    while (true) {
      suspicion.await();
      do {
        monitor.awaitUp();
        test(sync);
        Thread.sleep(interval);
      } while (error != null);
    }
  }

  private void test(Runnable sync) {
    // Kubo skips a block that it already has. The block stays until the next garbage collection,
    // because "block/rm" would wait for all running fetches.
    String text = UUID.randomUUID().toString();
    try {
      daemon
          .blocks()
          .put(Multihash.of(Multihash.SHA2_256, Sha256.of(text)), text.getBytes(US_ASCII));
      daemon.pinLocal(List.of(PIN), false, daemon.timeouts().pinStall());
      daemon.pinRm(PIN);
      sync.run();
      set(null);
    } catch (ProblemException e) {
      if (DaemonProblem.isDiskFull(e)) {
        // The disk budget reports this state.
        set(null);
      } else if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        set(DaemonProblem.text(e));
      } else {
        LOG.log(Level.DEBUG, "cannot test the daemon's disk now", e);
        suspicion.raise();
      }
    }
  }

  private void set(@Nullable String found) {
    boolean changed = (error == null) != (found == null);
    error = found;
    if (changed) {
      LOG.log(
          found == null ? Level.INFO : Level.WARNING,
          found == null
              ? "the daemon's disk accepts writes again"
              : "the daemon's disk rejects writes; the peer gets no new pins: " + found);
      onChange.run();
    }
  }
}
