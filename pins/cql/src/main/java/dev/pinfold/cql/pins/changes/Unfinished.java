package dev.pinfold.cql.pins.changes;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.lang.System.Logger;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Retries the completion of changes until it succeeds. Until then their change numbers stay open,
/// and scans and feed readers wait for them.
///
/// Changes are retried independently, several at a time, so a change that waits for an unresponsive
/// node delays only a few others. After the store is closed, the node that takes over the writer id
/// completes the rest.
public final class Unfinished implements AutoCloseable {

  private static final Logger LOG = System.getLogger(Unfinished.class.getName());
  private static final int MOST = 20_000;
  private static final int THREADS = 16;
  private static final long PAUSE_MILLIS = 500;

  private final AtomicInteger size = new AtomicInteger();
  private final ScheduledThreadPoolExecutor threads =
      new ScheduledThreadPoolExecutor(
          THREADS,
          Thread.ofPlatform().daemon().name("cql-unfinished-", 0).factory(),
          // Closed: this one is left, too.
          (_, _) -> {});

  public Unfinished() {
    threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    threads.setKeepAliveTime(1, TimeUnit.MINUTES);
    threads.allowCoreThreadTimeOut(true);
  }

  /// Refuses further changes while too many are unfinished.
  ///
  /// @throws ProblemException `store_unsettled`
  public void checkRoom() {
    if (size.get() >= MOST) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.STORE_UNSETTLED,
                  "Too many changes have an unknown outcome; retry when the database cluster"
                      + " is healthy.")
              .with("waiting", size.get())
              .with("allowed", MOST));
    }
  }

  /// Adds a change to retry.
  ///
  /// @param task throws a `ProblemException` to be retried; never run by two threads at once
  public void add(Runnable task) {
    size.incrementAndGet();
    plan(task);
  }

  public int size() {
    return size.get();
  }

  private void plan(Runnable task) {
    Future<?> _ = threads.schedule(() -> attempt(task), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void attempt(Runnable task) {
    try {
      task.run();
      size.decrementAndGet();
      return;
    } catch (ProblemException e) {
      LOG.log(Logger.Level.DEBUG, "could not complete a change; retrying", e);
    } catch (RuntimeException | Error e) {
      LOG.log(Logger.Level.WARNING, "could not complete a change; retrying", e);
    }
    plan(task);
  }

  /// Waits for the attempts in progress; each ends by its deadline.
  @Override
  public void close() {
    threads.close();
  }
}
