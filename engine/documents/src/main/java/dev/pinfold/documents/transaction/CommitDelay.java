package dev.pinfold.documents.transaction;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Lets a commit group of a busy replica grow before it is proposed. Most of the cost of a Raft
/// entry is independent of its size, and the writers of the previous group would otherwise arrive
/// just too late for this one.
///
/// Any thread may call [#arrived]. The other methods belong to the group commit leader.
final class CommitDelay {

  private static final Duration DELAY_MAX = Duration.ofMillis(25);

  private final LongSupplier nanoTime;
  private final AtomicInteger expected = new AtomicInteger();
  private volatile @Nullable Thread waiting;
  private int previousSize;
  private long previousStart;

  CommitDelay(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// Records that a group of commits is being written.
  void started(int size) {
    previousSize = size;
    previousStart = nanoTime.getAsLong();
  }

  /// Records that a commit has joined the queue.
  void arrived() {
    Thread leader = waiting;
    if (leader != null && expected.decrementAndGet() == 0) {
      LockSupport.unpark(leader);
    }
  }

  /// Waits for as many new commits as the previous group had, but no longer than that group took.
  void await() {
    long now = nanoTime.getAsLong();
    long end = now + Math.min(now - previousStart, DELAY_MAX.toNanos());
    Thread self = Thread.currentThread();
    expected.set(previousSize);
    waiting = self;
    for (;
        expected.get() > 0 && end - now > 0 && !self.isInterrupted();
        now = nanoTime.getAsLong()) {
      LockSupport.parkNanos(this, end - now);
    }
    waiting = null;
  }
}
