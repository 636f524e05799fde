package dev.pinfold.cql.schema;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import java.time.Duration;

/// An interruptible delay between two polls of the cluster.
final class Pause {

  private Pause() {}

  /// @throws ProblemException `interrupted`
  static void of(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Kind.CANCELLED, ErrorCodes.INTERRUPTED, "Interrupted while waiting for the schema."),
          e);
    }
  }
}
