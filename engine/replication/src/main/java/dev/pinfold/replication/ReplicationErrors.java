package dev.pinfold.replication;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;

/// The error codes of replication, and factories for its errors.
final class ReplicationErrors {

  private ReplicationErrors() {}

  static ProblemException unavailable(String code, String message) {
    return new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, code, message));
  }

  static ProblemException conflict(String code, String message) {
    return new ProblemException(Problem.of(Problem.Kind.CONFLICT, code, message));
  }

  static ProblemException waits(String what) {
    return unavailable(ErrorCodes.MEMBER_WAITS, "waiting for " + what);
  }

  static ProblemException notLeader() {
    return unavailable(
        ErrorCodes.NOT_LEADER,
        "this member is no longer the leader; a change that was in flight may or may not have been committed");
  }

  /// Converts any throwable to a [ProblemException], based on its causes.
  static ProblemException of(Throwable thrown) {
    Throwable cause = thrown;
    while (!(cause instanceof ProblemException) && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof ProblemException known) {
      return known;
    }
    if (cause instanceof IOException failure) {
      String reason = Disk.reason(failure);
      return new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              reason.contains("No space left") ? ErrorCodes.DISK_FULL : ErrorCodes.STORAGE_FAILED,
              reason),
          thrown);
    }
    Problem.Kind kind =
        cause instanceof InterruptedException ? Problem.Kind.CANCELLED : Problem.Kind.INTERNAL;
    return new ProblemException(
        Problem.of(kind, ErrorCodes.MEMBER_FAILED, cause.toString()), thrown);
  }
}
