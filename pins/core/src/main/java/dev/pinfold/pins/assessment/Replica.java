package dev.pinfold.pins.assessment;

import java.time.Instant;

/// One peer's placement of a pin.
///
/// @param partial whether the replica is not pinned, but its daemon may have blocks of content that
///     was stored
/// @param observed the time of the peer's last report
public record Replica(String peer, ReplicaState state, boolean partial, Instant observed) {

  /// Creates a replica without the time of its report. It is enough to judge a pin's health, and is
  /// never safe.
  public Replica(String peer, ReplicaState state, boolean partial) {
    this(peer, state, partial, Instant.MAX);
  }

  public boolean isPinned() {
    return state == ReplicaState.PINNED;
  }
}
