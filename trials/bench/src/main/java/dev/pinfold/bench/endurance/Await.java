package dev.pinfold.bench.endurance;

import java.io.IOException;
import java.time.Duration;

/// Polls a condition.
final class Await {

  /// Above the initial sync of the largest store.
  private static final Duration TIMEOUT = Duration.ofMinutes(45);

  interface Condition {
    boolean isMet() throws IOException, InterruptedException;
  }

  private Await() {}

  /// @throws IllegalStateException after the timeout
  static void until(String what, Condition condition) throws IOException, InterruptedException {
    until(what, Duration.ofMillis(250), condition);
  }

  /// @throws IllegalStateException after the timeout
  static void until(String what, Duration interval, Condition condition)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!condition.isMet()) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IllegalStateException("timed out waiting for " + what);
      }
      Thread.sleep(interval);
    }
  }
}
