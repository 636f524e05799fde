package dev.pinfold.pinbackup;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.Disk;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a backup step repeatedly on its own thread and records its last failure.
/// Thread-safe.
public final class BackupTask {

  private static final Logger LOG = LoggerFactory.getLogger(BackupTask.class);

  public interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final Duration every;
  private final Backoff backoff;
  private final Step step;
  private final Step last;
  private final PeriodicTask task;
  private volatile boolean finishing;
  private volatile @Nullable String failure;

  /// @param every the interval between the starts of consecutive steps
  /// @param longest the maximum backoff while steps fail
  /// @param last runs once after [#finish]
  public BackupTask(String name, Duration every, Duration longest, Step step, Step last) {
    this.every = every;
    this.backoff = new Backoff(every.multipliedBy(2), longest);
    this.step = step;
    this.last = last;
    this.task =
        new PeriodicTask(
            Thread.ofPlatform().name("backup-" + name).daemon(),
            this::run,
            _ -> {
              failure = "the operation was interrupted";
              return backoff.next();
            });
  }

  public void start() {
    task.start();
  }

  private Duration run() throws InterruptedException {
    long begun = System.nanoTime();
    boolean isLast = finishing;
    if (isLast) {
      task.stop();
    }
    failure = attempt(isLast ? last : step);
    if (failure != null) {
      return backoff.next();
    }
    backoff.reset();
    return every.minusNanos(System.nanoTime() - begun);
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
  public @Nullable String failure() {
    return failure;
  }

  /// Stops the task after its current step.
  public void finish() {
    finishing = true;
    task.wake();
  }

  /// Interrupts the task.
  public void cancel() {
    task.cancel();
  }

  /// Waits for the task to stop and returns whether it did. The wait is limited because a hung
  /// network share can block a step indefinitely.
  public boolean await(Duration patience) {
    return task.join(patience);
  }
}
