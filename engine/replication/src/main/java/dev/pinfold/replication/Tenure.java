package dev.pinfold.replication;

import dev.pinfold.documents.Database;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// A time in which a member's database can be used in one way: to lead, or only to read. The
/// database is open for a thread from [#enter] to [#leave], and for the [Tenant] until its work has
/// ended.
///
/// Safe for use by many threads.
public abstract sealed class Tenure permits Leadership, Readership {

  /// For threads to leave by themselves.
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final Path scratch;
  private final Set<Thread> inside = new HashSet<>();
  private volatile boolean ended;

  Tenure(Path scratch) {
    this.scratch = scratch;
  }

  public abstract Database database();

  /// Whether what was read here has all changes that were acknowledged anywhere before a
  /// moment. Waits for other members if need be. A leader is asked after reading, a reader before.
  ///
  /// @param since that moment, by [System#nanoTime]
  public abstract boolean isCurrent(long since);

  /// A directory on the file system of the database, for what is of no use after a start.
  public Path scratch() {
    return scratch;
  }

  public boolean hasEnded() {
    return ended;
  }

  /// Lets this thread in, once.
  ///
  /// @return false if the tenure has ended
  public boolean enter() {
    synchronized (inside) {
      return !ended && inside.add(Thread.currentThread());
    }
  }

  /// Lets this thread out. It may have been interrupted for that, and is not any more.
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

  /// Waits until all have left a tenure that has ended.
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
