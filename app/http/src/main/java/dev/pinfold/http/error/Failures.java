package dev.pinfold.http.error;

import dev.pinfold.base.ProblemException;

/// Maps exceptions to error responses.
public final class Failures {

  private Failures() {}

  /// Maps an exception using an API's statuses.
  public static Failure of(Throwable thrown, ErrorShape shape) {
    return switch (thrown) {
      case FailureException e -> e.failure();
      case ProblemException e when e.problem().kind().isDefect() -> Failure.defect();
      case ProblemException e -> Failure.of(e.problem(), shape.status(e.problem().kind()));
      default -> Failure.defect();
    };
  }

  /// Maps an exception where the status is irrelevant, as in a trailer.
  public static Failure of(Throwable thrown) {
    return switch (thrown) {
      case FailureException e -> e.failure();
      case ProblemException e when e.problem().kind().isDefect() -> Failure.defect();
      case ProblemException e -> Failure.of(e.problem(), 400);
      default -> Failure.defect();
    };
  }

  /// Returns whether this is an internal error, which is logged but not shown to the client.
  public static boolean isDefect(Throwable thrown) {
    return switch (thrown) {
      case FailureException e -> e.failure().isDefect();
      case ProblemException e -> e.problem().kind().isDefect();
      default -> true;
    };
  }
}
