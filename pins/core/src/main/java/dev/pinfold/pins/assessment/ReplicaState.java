package dev.pinfold.pins.assessment;

import dev.pinfold.model.Placement;

/// The state of a placement, decoded from its status, due time and error.
public enum ReplicaState {
  /// The peer has reported the complete content.
  PINNED,
  /// The fetch is queued or running.
  FETCHING,
  /// An attempt has failed, and the next one is scheduled.
  RETRYING,
  /// An attempt has failed by a [fault of the peer][Cause#isPeerFault]. It is retried, but another
  /// peer should take over.
  BLOCKED,
  /// The peer has used up its attempts.
  EXHAUSTED,
  /// The content exceeds a byte quota, and is not fetched again.
  OVER_QUOTA,
  /// The peer is outside the pin's storage classes or draining, and does not fetch the content.
  SUSPENDED,
  /// The peer is scheduled to unpin the content.
  LEAVING;

  public static ReplicaState of(Placement placement) {
    return switch (placement.status()) {
      case PINNED -> PINNED;
      case QUEUED, PINNING -> placement.due() == null ? SUSPENDED : FETCHING;
      case FAILED -> ofFailure(Cause.of(placement.error()), placement.due() != null);
      case UNPIN_QUEUED, UNPINNING, UNPIN_FAILED -> LEAVING;
    };
  }

  private static ReplicaState ofFailure(Cause cause, boolean retried) {
    if (retried) {
      return cause.isPeerFault() ? BLOCKED : RETRYING;
    }
    return cause == Cause.OVER_QUOTA ? OVER_QUOTA : EXHAUSTED;
  }

  /// Returns whether the peer will attempt to fetch the content.
  public boolean isArriving() {
    return this == FETCHING || this == RETRYING || this == BLOCKED;
  }

  /// Returns whether the peer should hold the content, but makes no further attempt to fetch it.
  public boolean isStopped() {
    return this == EXHAUSTED || this == OVER_QUOTA || this == SUSPENDED;
  }

  /// Returns whether another peer should take over.
  public boolean needsSubstitute() {
    return this == BLOCKED || this == EXHAUSTED || this == OVER_QUOTA;
  }
}
