package dev.pinfold.shards.wire;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.log.Group;

/// The problems after which a request is made again.
public final class Refusals {
  private static final String ELSEWHERE = "shard_elsewhere";
  private static final String GAVE_WAY = "transaction_gave_way";

  private Refusals() {}

  /// Nothing was done: the shard has another leader or other slots, or takes no requests now.
  public static ProblemException elsewhere(String why) {
    return new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, ELSEWHERE, why));
  }

  /// A transaction has lost its locks, and is not committed.
  public static ProblemException gaveWay() {
    return new ProblemException(
        Problem.of(Problem.Kind.BUSY, GAVE_WAY, "the transaction has given way to another"));
  }

  public static boolean isElsewhere(ProblemException e) {
    return e.problem().code().equals(ELSEWHERE);
  }

  public static boolean isGivingWay(ProblemException e) {
    return e.problem().code().equals(GAVE_WAY);
  }

  /// Whether it is not known what became of a request.
  public static boolean isUnknown(ProblemException e) {
    return e.problem().code().equals(Link.BROKEN) || e.problem().code().equals(Group.NOT_LEADER);
  }

  /// Whether it is any of these.
  public static boolean isPassing(ProblemException e) {
    return isElsewhere(e) || isGivingWay(e) || isUnknown(e);
  }

  /// Ends a wait that was interrupted.
  public static ProblemException cancelled() {
    Thread.currentThread().interrupt();
    return new ProblemException(
        Problem.of(Problem.Kind.CANCELLED, "cancelled", "the thread was interrupted"));
  }
}
