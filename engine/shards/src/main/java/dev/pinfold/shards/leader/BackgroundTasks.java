package dev.pinfold.shards.leader;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.replication.Leadership;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// The background tasks of one leader term. Each task runs periodically and whenever the shard map
/// changes.
final class BackgroundTasks {
  private static final System.Logger LOG = System.getLogger(BackgroundTasks.class.getName());
  private static final Duration EVERY = Duration.ofMillis(500);

  /// An idempotent background task.
  interface Task {
    /// Runs one step of the task.
    ///
    /// @return whether the next step should run immediately
    boolean step();
  }

  private final String owner;
  private final Leadership leadership;
  private final Seldom seldom = new Seldom();
  private final List<Semaphore> bells = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  /// @param owner the name of the shard or directory, for log messages
  BackgroundTasks(String owner, Leadership leadership) {
    this.owner = owner;
    this.leadership = leadership;
  }

  void start(String name, Task task) {
    Semaphore bell = new Semaphore(0);
    bells.add(bell);
    run(
        name,
        () -> {
          while (!leadership.hasEnded()) {
            if (!step(name, task)) {
              await(bell);
            }
          }
        });
  }

  /// Runs an action once, in a thread that may use the database.
  void run(String name, Runnable work) {
    threads.add(
        Thread.ofVirtual()
            .name(name)
            .start(
                () -> {
                  if (leadership.enter()) {
                    try {
                      work.run();
                    } finally {
                      leadership.leave();
                    }
                  }
                }));
  }

  /// Wakes all tasks whenever the map changes.
  void follow(ShardMap map) {
    run(
        "map",
        () -> {
          try {
            for (long epoch = 0; !leadership.hasEnded(); ) {
              map.awaitAfter(epoch, EVERY);
              long now = map.epoch();
              if (now > epoch) {
                epoch = now;
                wake();
              }
            }
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
  }

  void wake() {
    bells.forEach(Semaphore::release);
  }

  private static void await(Semaphore bell) {
    try {
      if (bell.tryAcquire(EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
        bell.drainPermits();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean step(String name, Task task) {
    try {
      return task.step();
    } catch (ProblemException e) {
      if (!leadership.hasEnded()) {
        seldom.say(
            name + e.problem().code(),
            more ->
                LOG.log(
                    RetryableErrors.isRetryable(e)
                        ? System.Logger.Level.DEBUG
                        : System.Logger.Level.WARNING,
                    owner
                        + ": task "
                        + name
                        + " failed and will be retried: "
                        + e.problem().message()
                        + more));
      }
    } catch (RuntimeException e) {
      seldom.say(
          name,
          more ->
              LOG.log(
                  System.Logger.Level.ERROR, owner + ": internal error in task " + name + more, e));
    }
    return false;
  }

  /// Polls a condition until it is true.
  ///
  /// @return false if the leader term ended or the timeout passed first
  boolean await(BooleanSupplier condition, Duration timeout) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      long waited = System.nanoTime() - start;
      if (leadership.hasEnded() || waited > timeout.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(Math.clamp(waited / 8, 200_000, 50_000_000));
    }
    return true;
  }

  void close() {
    threads.forEach(Thread::interrupt);
    threads.forEach(Threads::join);
  }
}
