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
            "backup-" + name,
            this::run,
            e -> {
              failure = describe(e);
              return backoff.next();
            });
  }

  public void start() {
    task.start();
  }

  private Duration run() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    boolean isLast = finishing;
    if (isLast) {
      task.stop();
    }
    try {
      (isLast ? last : step).run();
    } catch (OutOfMemoryError e) {
      throw new IllegalStateException(e);
    }
    failure = null;
    backoff.reset();
    return every.minusNanos(System.nanoTime() - begun);
  }

  /// Runs a step. Returns the reason if it fails, otherwise null.
  static @Nullable String attempt(Step step) throws InterruptedException {
    try {
      step.run();
      return null;
    } catch (CancellationException e) {
      throw e;
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      return describe(e);
    }
  }

  private static String describe(Throwable failure) {
    return switch (failure) {
      case ProblemException e -> e.problem().message();
      case IOException e -> Disk.reason(e);
      case InterruptedException _, CancellationException _ -> "the operation was interrupted";
      default -> {
        LOG.error("backup step failed", failure);
        yield failure.toString();
      }
    };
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
