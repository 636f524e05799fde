package dev.pinfold.node.backup;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a backup step repeatedly on its own thread and records its last failure.
/// Thread-safe.
final class BackupTask {

  private static final Logger LOG = LoggerFactory.getLogger(BackupTask.class);

  interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final Duration every;
  private final Duration longest;
  private final Step step;
  private final Thread thread;
  private final CountDownLatch ending = new CountDownLatch(1);
  private volatile @Nullable String failure;

  /// @param every the interval between the starts of consecutive steps
  /// @param longest the maximum backoff while steps fail
  /// @param last runs once after [#finish]
  BackupTask(String name, Duration every, Duration longest, Step step, Step last) {
    this.every = every;
    this.longest = longest;
    this.step = step;
    this.thread =
        Thread.ofPlatform()
            .name("backup-" + name)
            .daemon()
            .unstarted(
                () -> {
                  try {
                    repeat();
                    failure = attempt(last);
                  } catch (InterruptedException | CancellationException _) {
                    failure = "the operation was interrupted";
                  }
                });
  }

  void start() {
    thread.start();
  }

  private void repeat() throws InterruptedException {
    long pause = every.toNanos();
    long left;
    do {
      long begun = System.nanoTime();
      String failed = attempt(step);
      failure = failed;
      pause = failed == null ? every.toNanos() : Math.min(2 * pause, longest.toNanos());
      left = failed == null ? begun + pause - System.nanoTime() : pause;
    } while (!ending.await(left, TimeUnit.NANOSECONDS));
  }

  /// Runs a step. Returns the reason if it fails, otherwise null.
  static @Nullable String attempt(Step step) throws InterruptedException {
    try {
      step.run();
      return null;
    } catch (ProblemException e) {
      return e.problem().message();
    } catch (IOException e) {
      return Disk.reason(e);
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("backup step failed", e);
      return e.toString();
    }
  }

  /// Returns why the last step failed, or null if it succeeded.
  @Nullable String failure() {
    return failure;
  }

  /// Stops the task after its current step.
  void finish() {
    ending.countDown();
  }

  /// Interrupts the task.
  void cancel() {
    finish();
    thread.interrupt();
  }

  /// Waits for the task to stop and returns whether it did. The wait is limited because a hung
  /// network share can block a step indefinitely.
  boolean await(Duration patience) {
    try {
      return thread.join(patience);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
