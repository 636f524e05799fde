package dev.pinfold.pins.hosts;

import org.jspecify.annotations.Nullable;

/// The fields of a heartbeat that are not part of a `Peer`.
///
/// @param session changes each time the agent starts
/// @param daemonVersion empty if unknown
/// @param measures whether the agent reports the size of each pin, as from protocol version 2
/// @param confirmation null for an agent older than protocol version 3
/// @param disk null for an agent that does not guard its disk
/// @param pool null for an agent without a ZFS dataset
public record HostReport(
    String session,
    String daemonVersion,
    boolean measures,
    @Nullable Progress confirmation,
    PeerSpace.@Nullable Disk disk,
    @Nullable PoolReport pool) {

  /// Creates the report of an agent that does not guard its disk.
  public HostReport(
      String session, String daemonVersion, boolean measures, @Nullable Progress confirmation) {
    this(session, daemonVersion, measures, confirmation, null, null);
  }

  /// The agent's progress in confirming its replicas.
  ///
  /// @param generation increases when the agent suspects a loss, as after a restart of the daemon
  /// @param id the confirmation that the agent has completed, or 0
  /// @param syncedMillis the server's time before the agent's last sync of the disk, or 0
  public record Progress(long generation, long id, long syncedMillis) {}

  /// Returns the report of an agent of protocol version 1.
  public static HostReport ofSession(String session) {
    return new HostReport(session, "", false, null);
  }

  /// Returns the agent's generation, or [HostState#LEGACY].
  public long generation() {
    return confirmation == null ? HostState.LEGACY : confirmation.generation();
  }
}
