package dev.pinfold.pins.requests;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;

/// Distinguishes the failures of a store from the rejections of a command. A bulk change skips a
/// rejected pin, but must not skip a pin that has failed only because of the store.
public final class StoreFailures {

  private StoreFailures() {}

  /// Returns whether the problem is unrelated to the command, so that a retry may succeed.
  public static boolean isRetryable(Problem problem) {
    return switch (problem.kind()) {
      case BUSY, CANCELLED, INTERNAL -> true;
      case UNAVAILABLE -> !problem.code().equals(ErrorCodes.NOT_ENOUGH_PEERS);
      case INVALID, NOT_FOUND, CONFLICT, LIMIT, CORRUPT -> false;
    };
  }
}
