package dev.pinfold.pins.assessment;

/// How far a pinned replica can be relied on. Each level implies the earlier ones.
public enum Standing {
  /// The peer has reported the replica at some time.
  REPORTED,
  /// The peer's agent and daemon are up, so the replica can be a source.
  LIVE,
  /// The agent has confirmed its replicas since the peer's last outage, so they count for health.
  COUNTED,
  /// The agent has also confirmed them since its last restart, so an unpin can be scheduled.
  CONFIRMED,
  /// The replica is also on disk.
  SAFE
}
