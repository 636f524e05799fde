package dev.pinfold.pins.background;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.pins.Outcome;
import java.util.List;

/// Classifies the failures of background writes. A bulk change skips a pin that rejects its
/// command, but must not skip one that has failed only because of the store.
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

  /// Returns whether a problem says nothing about the item, and ends without a repair.
  static boolean isTransient(Problem problem) {
    return isConflict(problem) || (isRetryable(problem) && problem.kind() != Problem.Kind.INTERNAL);
  }

  /// Returns whether a conditional write has met another change.
  public static boolean isConflict(Problem problem) {
    return problem.code().equals(ErrorCodes.VERSION_CONFLICT);
  }

  /// Returns whether a change has yet to be made: it has met a conflict or a failure of the store,
  /// or its outcome is unknown.
  public static boolean isOpen(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done _, Outcome.Stale _ -> false;
      case Outcome.Refused(Problem problem) -> isRetryable(problem) || isConflict(problem);
      case Outcome.Unknown _ -> true;
    };
  }

  /// Throws the problem of the first [open][#isOpen] change, so that a [Walk] repeats its page.
  public static void requireSettled(List<Outcome> outcomes) {
    outcomes.stream().filter(StoreFailures::isOpen).forEach(Outcome::orThrow);
  }
}
