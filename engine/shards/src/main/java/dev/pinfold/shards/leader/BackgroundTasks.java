package dev.pinfold.shards.leader;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.replication.Leadership;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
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
  private final List<PeriodicTask> tasks = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  /// @param owner the name of the shard or directory, for log messages
  BackgroundTasks(String owner, Leadership leadership) {
    this.owner = owner;
    this.leadership = leadership;
  }

  void start(String name, Task task) {
    repeat(name, () -> task.step() ? Duration.ZERO : EVERY);
  }

  private void repeat(String name, Callable<Duration> step) {
    PeriodicTask task =
        new PeriodicTask("shard-" + name, () -> duringTerm(step), e -> failed(name, e))
            .on(Thread.ofVirtual());
    tasks.add(task);
    task.start();
  }

  /// Runs a step that may use the database, or stops all tasks if the term has ended.
  private Duration duringTerm(Callable<Duration> step) throws Exception {
    if (!leadership.enter()) {
      tasks.forEach(PeriodicTask::stop);
      return EVERY;
    }
    try {
      return step.call();
    } finally {
      leadership.leave();
    }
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
    AtomicLong seen = new AtomicLong();
    repeat(
        "map",
        () -> {
          map.awaitAfter(seen.get(), EVERY);
          long epoch = map.epoch();
          if (epoch > seen.getAndSet(epoch)) {
            wake();
          }
          return Duration.ZERO;
        });
  }

  void wake() {
    tasks.forEach(PeriodicTask::wake);
  }

  private Duration failed(String name, Exception failure) {
    if (failure instanceof ProblemException e) {
      if (!leadership.hasEnded()) {
        System.Logger.Level level =
            RetryableErrors.isRetryable(e)
                ? System.Logger.Level.DEBUG
                : System.Logger.Level.WARNING;
        String message = owner + ": task " + name + " failed and will be retried: ";
        seldom.say(
            name + e.problem().code(),
            more -> LOG.log(level, message + e.problem().message() + more));
      }
    } else if (!(failure instanceof InterruptedException && leadership.hasEnded())) {
      String message = owner + ": internal error in task " + name;
      seldom.say(name, more -> LOG.log(System.Logger.Level.ERROR, message + more, failure));
    }
    return EVERY;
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
    tasks.forEach(PeriodicTask::cancel);
    threads.forEach(Thread::interrupt);
    tasks.forEach(PeriodicTask::join);
    threads.forEach(Threads::join);
  }
}
