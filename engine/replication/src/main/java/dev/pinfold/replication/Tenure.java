package dev.pinfold.replication;

import dev.pinfold.documents.Database;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// A member's role: a period in which its database can be used as the leader, or only for reading.
/// The database stays open for a thread from [#enter] to [#leave], and for the [Tenant] until its
/// work has stopped.
///
/// Safe for use by many threads.
public abstract sealed class Tenure permits Leadership, Readership {

  /// How long threads have to leave before they are interrupted.
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final Path scratch;
  private final Set<Thread> inside = new HashSet<>();
  private volatile boolean ended;

  Tenure(Path scratch) {
    this.scratch = scratch;
  }

  public abstract Database database();

  /// Returns whether reads here include all changes that any member acknowledged before a given
  /// time. May wait for other members. Call this after reading on a leader, and before reading on a
  /// reader.
  ///
  /// @param since the time, from [System#nanoTime]
  public abstract boolean isCurrent(long since);

  /// Returns a directory for temporary files, on the same file system as the database.
  public Path scratch() {
    return scratch;
  }

  public boolean hasEnded() {
    return ended;
  }

  /// Registers the current thread as a user of the database. Not reentrant.
  ///
  /// @return false if the role has ended
  public boolean enter() {
    synchronized (inside) {
      return !ended && inside.add(Thread.currentThread());
    }
  }

  /// Unregisters the current thread. Clears the interrupt that the end of the role may have set.
  public void leave() {
    synchronized (inside) {
      inside.remove(Thread.currentThread());
      if (ended) {
        Thread.interrupted();
        inside.notifyAll();
      }
    }
  }

  void end() {
    ended = true;
  }

  /// Waits until all threads have left a role that has ended.
  void awaitEmpty() throws InterruptedException {
    long start = System.nanoTime();
    synchronized (inside) {
      while (!inside.isEmpty()) {
        inside.wait(GRACE.toMillis());
        if (System.nanoTime() - start > GRACE.toNanos()) {
          inside.forEach(Thread::interrupt);
        }
      }
    }
  }
}
