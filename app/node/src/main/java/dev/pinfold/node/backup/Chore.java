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

/// Work that is done again and again in a thread of its own, and remembers why it last failed.
///
/// Safe for use by many threads.
final class Chore {

  private static final Logger LOG = LoggerFactory.getLogger(Chore.class);

  interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final Duration every;
  private final Duration longest;
  private final Step step;
  private final Thread thread;
  private final CountDownLatch ending = new CountDownLatch(1);
  private volatile @Nullable String failure;

  /// @param every from the beginning of a step to that of the next
  /// @param longest to which pauses grow while steps fail
  /// @param last runs when it is told to end
  Chore(String name, Duration every, Duration longest, Step step, Step last) {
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
                    failure = "it was broken off";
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

  /// Runs a step, and says why it failed; null if it did not.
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
      LOG.error("a step of the backup failed", e);
      return e.toString();
    }
  }

  /// Why the last step failed; null if it did not.
  @Nullable String failure() {
    return failure;
  }

  /// Tells it to end behind the step under way.
  void finish() {
    ending.countDown();
  }

  /// Tells it to end at once.
  void cancel() {
    finish();
    thread.interrupt();
  }

  /// Waits for its end, and says whether that came: a share that hangs holds its caller for ever.
  boolean await(Duration patience) {
    try {
      return thread.join(patience);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
