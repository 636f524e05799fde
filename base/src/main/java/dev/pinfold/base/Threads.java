package dev.pinfold.base;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Support for long-lived threads: restarts, and waits that must finish before a database is
/// closed.
public final class Threads {

  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

  private Threads() {}

  /// Wraps the loop of a background thread so that an unexpected exception does not end it. The
  /// exception goes to the thread's uncaught exception handler, and the loop starts again a second
  /// later. An [Error] ends the thread, which a server reports as a failure.
  ///
  /// @param loop must return at once if its owner is closed
  public static Runnable restarting(Runnable loop) {
    return () -> {
      while (true) {
        try {
          loop.run();
          return;
        } catch (RuntimeException e) {
          Thread thread = Thread.currentThread();
          thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
          LockSupport.parkNanos(RESTART_DELAY.toNanos());
          if (thread.isInterrupted()) {
            return;
          }
        }
      }
    };
  }

  /// Waits uninterruptibly for a thread to terminate, then restores the interrupt status.
  public static void join(Thread thread) {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
