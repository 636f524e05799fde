package dev.pinfold.pins.assessment;

import dev.pinfold.model.Evidence;
import java.time.Instant;

/// One peer's placement of a pin.
///
/// @param partial whether the replica is not pinned, but its daemon may have blocks of content that
///   was stored
/// @param retried whether an earlier attempt has failed
/// @param observed the time of the peer's last report
/// @param evidence the stored times of the replica's last hash and sync
public record Replica(
    String peer,
    ReplicaState state,
    boolean partial,
    boolean retried,
    Instant observed,
    Evidence evidence) {

  /// Creates a replica without the time of its report. It is enough to judge a pin's health, and is
  /// never safe.
  public Replica(String peer, ReplicaState state, boolean partial) {
    this(peer, state, partial, false, Instant.MAX, Evidence.NONE);
  }

  /// Returns the time of the last report, or of a later hash. An upload can have replaced a corrupt
  /// block before that hash, so only a sync after this time covers all blocks.
  Instant lastReport() {
    Instant hashed = evidence.hashed();
    return hashed != null && hashed.isAfter(observed) ? hashed : observed;
  }

  public boolean isPinned() {
    return state == ReplicaState.PINNED;
  }
}
