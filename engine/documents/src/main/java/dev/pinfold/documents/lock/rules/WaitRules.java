package dev.pinfold.documents.lock.rules;

/// Conflict resolution: wound-wait (Rosenkrantz, Stearns, Lewis 1978) for requests out of the
/// global lock order, plain waiting for those in order. A transaction's age is a timestamp that it
/// keeps across attempts; a smaller value is older.
public final class WaitRules {

  /// Decisions about a request that cannot be granted now.
  public enum Decision {
    /// Queues.
    WAIT,
    /// Wounds all transactions in its way, and queues.
    WOUND,
    /// Aborts and retries: releases all locks, keeps its age, and plans more.
    RESTART
  }

  /// Greater than every age: the oldest of nobody.
  public static final long NOBODY = Long.MAX_VALUE;

  private WaitRules() {}

  /// Decides about a request that cannot be granted now.
  ///
  /// In its way are the holders of the granule in an incompatible mode, and the waiters ahead of
  /// it.
  ///
  /// @param wounded whether an older transaction has wounded the requesting one
  /// @param inOrder whether the granule is greater than every one that the transaction holds
  /// @param age the transaction's
  /// @param oldestInTheWay the least age of those in its way, or [#NOBODY]
  public static Decision decide(boolean wounded, boolean inOrder, long age, long oldestInTheWay) {
    if (wounded) {
      return Decision.RESTART;
    }
    if (inOrder) {
      return Decision.WAIT;
    }
    return age < oldestInTheWay ? Decision.WOUND : Decision.RESTART;
  }

  /// Returns whether a request can be granted now: it is compatible with the holders, and no
  /// request is queued ahead of it. Only earlier conversions are ahead of a conversion; all waiters
  /// are ahead of any other request.
  ///
  /// @param heldByOthers the modes in which others hold the granule, as a set of [LockMode#bit()]
  /// @param ahead number of waiters ahead
  public static boolean isGranted(LockMode requested, int heldByOthers, int ahead) {
    return ahead == 0 && (heldByOthers & requested.deniedBy()) == 0;
  }
}
