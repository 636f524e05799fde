package dev.pinfold.pins.move;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A shared lock that writers hold concurrently and that a store switch holds exclusively.
///
/// Thread-safe. Not reentrant.
final class Gate {

  /// Longest wait for a switch to end.
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  // Fair: later threads do not overtake a waiting switch.
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock(true);

  /// Runs work during which the store must not be switched.
  ///
  /// @throws ProblemException `moving`
  <T extends @Nullable Object> T pass(Supplier<T> work) {
    try {
      if (!lock.readLock().tryLock(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.BUSY,
                ErrorCodes.MOVING,
                "writes are blocked while the server switches stores; try again shortly"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED,
              ErrorCodes.CANCELLED,
              "interrupted while waiting for the store switch"),
          e);
    }
    try {
      return work.get();
    } finally {
      lock.readLock().unlock();
    }
  }

  /// Closes the gate, and waits until nobody is inside; the same thread must [#open] it.
  ///
  /// @throws InterruptedException if it was interrupted; the gate is open then
  void close() throws InterruptedException {
    lock.writeLock().lockInterruptibly();
  }

  void open() {
    lock.writeLock().unlock();
  }
}
