package dev.pinfold.replication;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.log.Group;
import java.io.IOException;

/// The error codes of replication, and factories for its errors.
final class ReplicationErrors {

  static final String DIFFERS = "member_differs";
  static final String REMOVED = "member_removed";
  static final String WAITS = "member_waits";
  static final String CONFLICT = "clusters_conflict";
  static final String FULL = "disk_full";

  private ReplicationErrors() {}

  static ProblemException unavailable(String code, String message) {
    return new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, code, message));
  }

  static ProblemException conflict(String code, String message) {
    return new ProblemException(Problem.of(Problem.Kind.CONFLICT, code, message));
  }

  static ProblemException waits(String what) {
    return unavailable(WAITS, "waiting for " + what);
  }

  static ProblemException notLeader() {
    return unavailable(
        Group.NOT_LEADER,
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
              reason.contains("No space left") ? FULL : "storage_failed",
              reason),
          thrown);
    }
    Problem.Kind kind =
        cause instanceof InterruptedException ? Problem.Kind.CANCELLED : Problem.Kind.INTERNAL;
    return new ProblemException(Problem.of(kind, "member_failed", cause.toString()), thrown);
  }
}
