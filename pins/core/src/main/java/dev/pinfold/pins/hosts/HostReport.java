package dev.pinfold.pins.hosts;

import org.jspecify.annotations.Nullable;

/// The fields of a heartbeat that are not part of a `Peer`.
///
/// @param session changes each time the agent starts
/// @param daemonVersion empty if unknown
/// @param disk null until the agent has measured its disk
/// @param pool null for an agent without a ZFS dataset
public record HostReport(
    String session,
    String daemonVersion,
    Progress confirmation,
    PeerSpace.@Nullable Disk disk,
    @Nullable PoolReport pool) {

  /// Creates a report without details of the disk.
  public HostReport(String session, Progress confirmation) {
    this(session, "", confirmation, null, null);
  }

  /// The agent's progress in confirming its replicas.
  ///
  /// @param generation increases when the agent suspects a loss, as after a restart of the daemon
  /// @param id the confirmation that the agent has completed, or 0
  /// @param syncedMillis the server's time before the agent's last sync of the disk, or 0
  public record Progress(long generation, long id, long syncedMillis) {}

  /// Returns the report of an agent that has not confirmed its replicas.
  public static HostReport ofSession(String session) {
    return new HostReport(session, new Progress(0, 0, 0));
  }

  public long generation() {
    return confirmation.generation();
  }
}
