package dev.pinfold.base;

/// Waits that must not end early, as a database is closed behind them.
public final class Threads {

  private Threads() {}

  /// Waits for the end of a thread, and leaves an interrupt for later.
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
