package dev.pinfold.replication;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.log.Group;
import java.io.IOException;

/// The problems of replication.
final class Troubles {

  static final String DIFFERS = "member_differs";
  static final String REMOVED = "member_removed";
  static final String WAITS = "member_waits";
  static final String FULL = "disk_full";

  private Troubles() {}

  static ProblemException unavailable(String code, String message) {
    return new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, code, message));
  }

  static ProblemException conflict(String code, String message) {
    return new ProblemException(Problem.of(Problem.Kind.CONFLICT, code, message));
  }

  static ProblemException notLeader() {
    return unavailable(
        Group.NOT_LEADER,
        "this member does not lead any more; a change that was under way may have been made");
  }

  /// The problem behind whatever was thrown.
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
