package dev.pinfold.shards.leader;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.replication.Leadership;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Refusals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// The threads of a tenure that do what a map asks for: whenever that changes, and now and then.
final class Chores {
  private static final System.Logger LOG = System.getLogger(Chores.class.getName());
  private static final Duration EVERY = Duration.ofMillis(500);

  /// A piece of work, which may be done any number of times.
  interface Chore {
    /// Does some of it.
    ///
    /// @return whether there is more to do at once
    boolean step();
  }

  private final String owner;
  private final Leadership leadership;
  private final Seldom seldom = new Seldom();
  private final List<Semaphore> bells = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  /// @param owner for the log
  Chores(String owner, Leadership leadership) {
    this.owner = owner;
    this.leadership = leadership;
  }

  void start(String name, Chore chore) {
    Semaphore bell = new Semaphore(0);
    bells.add(bell);
    run(
        name,
        () -> {
          while (!leadership.hasEnded()) {
            if (!step(name, chore)) {
              await(bell);
            }
          }
        });
  }

  /// Runs something once, in a thread that may use the database.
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

  /// Has all chores look again whenever a map is amended.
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

  private boolean step(String name, Chore chore) {
    try {
      return chore.step();
    } catch (ProblemException e) {
      if (!leadership.hasEnded()) {
        seldom.say(
            name + e.problem().code(),
            more ->
                LOG.log(
                    Refusals.isPassing(e) ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                    owner + " tries its " + name + " again: " + e.problem().message() + more));
      }
    } catch (RuntimeException e) {
      seldom.say(
          name,
          more ->
              LOG.log(System.Logger.Level.ERROR, owner + " has failed at its " + name + more, e));
    }
    return false;
  }

  /// Waits for a condition, which is looked at often.
  ///
  /// @return false if the tenure has ended, or the time has passed
  boolean await(BooleanSupplier condition, Duration patience) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      long waited = System.nanoTime() - start;
      if (leadership.hasEnded() || waited > patience.toNanos()) {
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
