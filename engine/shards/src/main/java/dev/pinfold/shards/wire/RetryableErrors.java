package dev.pinfold.shards.wire;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;

/// Creates and classifies the errors after which a request can be retried.
public final class RetryableErrors {

  private RetryableErrors() {}

  /// Returns the error for a request that was not executed because the shard's leader or slots have
  /// changed, or because it is temporarily unavailable.
  public static ProblemException elsewhere(String why) {
    return new ProblemException(
        Problem.of(Problem.Kind.UNAVAILABLE, ErrorCodes.SHARD_ELSEWHERE, why));
  }

  /// Returns the error for a transaction that was aborted and has lost its locks.
  public static ProblemException gaveWay() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.BUSY,
            ErrorCodes.TRANSACTION_GAVE_WAY,
            "the transaction was aborted by a conflict with another transaction"));
  }

  public static boolean isElsewhere(ProblemException e) {
    return e.problem().code().equals(ErrorCodes.SHARD_ELSEWHERE);
  }

  public static boolean isGivingWay(ProblemException e) {
    return e.problem().code().equals(ErrorCodes.TRANSACTION_GAVE_WAY);
  }

  /// Returns whether the outcome of the request is unknown.
  public static boolean isUnknown(ProblemException e) {
    return e.problem().code().equals(Link.BROKEN)
        || e.problem().code().equals(ErrorCodes.NOT_LEADER);
  }

  /// Returns whether the error is of any retryable kind.
  public static boolean isRetryable(ProblemException e) {
    return isElsewhere(e) || isGivingWay(e) || isUnknown(e);
  }

  /// Restores the interrupt flag and returns the error for an interrupted wait.
  public static ProblemException cancelled() {
    Thread.currentThread().interrupt();
    return new ProblemException(
        Problem.of(Problem.Kind.CANCELLED, ErrorCodes.CANCELLED, "the thread was interrupted"));
  }
}
