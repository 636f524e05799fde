package dev.pinfold.base;

/// Uninterruptible waits, for threads that must finish before a database is closed.
public final class Threads {

  private Threads() {}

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
