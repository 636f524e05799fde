package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import java.util.concurrent.ThreadLocalRandom;

/// The retry policy for conditional writes under contention.
final class Tries {

  /// Maximum number of attempts.
  static final int MAX = 20;

  private static final int PAUSE_MILLIS = 10;

  private Tries() {}

  /// Executes an idempotent conditional statement, and repeats it while its outcome is unknown.
  static Decision decide(Cql cql, Statement<?> statement) {
    Decision decision = cql.decide(statement);
    for (int tried = 1; decision instanceof Decision.Unknown && tried < MAX; tried++) {
      pause(tried);
      decision = cql.decide(statement);
    }
    return decision;
  }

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
