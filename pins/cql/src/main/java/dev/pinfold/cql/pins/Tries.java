package dev.pinfold.cql.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.concurrent.ThreadLocalRandom;

/// The retry policy for conditional writes under contention.
final class Tries {

  /// Maximum number of attempts.
  static final int MAX = 20;

  private static final int PAUSE_MILLIS = 10;

  private Tries() {}

  /// Waits before the next attempt: at random, and longer with each.
  ///
  /// @param tried number of attempts so far
  /// @throws ProblemException `interrupted`
  static void pause(int tried) {
    try {
      Thread.sleep(ThreadLocalRandom.current().nextLong(1, (long) PAUSE_MILLIS * tried));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED,
              ErrorCodes.INTERRUPTED,
              "Interrupted while waiting to retry."));
    }
  }
}
