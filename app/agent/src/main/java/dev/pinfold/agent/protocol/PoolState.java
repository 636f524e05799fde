package dev.pinfold.agent.protocol;

import org.jspecify.annotations.Nullable;

/// The state of the ZFS pool under the daemon's repository.
///
/// @param detail the reason why the pool is not online, or an empty string
/// @param statistics the last successful measurement, or null
public record PoolState(
    String dataset, Health health, String detail, @Nullable Statistics statistics) {

  /// The states of a pool. Their names are part of the agent protocol.
  public enum Health {
    ONLINE,
    /// The pool works, but has lost redundancy.
    DEGRADED,
    /// The daemon cannot reach its blocks.
    FAULTED,
    /// The measurement fails or hangs.
    UNKNOWN
  }

  /// The error counts of all devices, and the space of the dataset with the blocks.
  ///
  /// @param dataErrors the errors that the pool could not correct
  /// @param scrubAgeSeconds the time since the last ZFS scrub, or else since the dataset's creation
  public record Statistics(
      long readErrors,
      long writeErrors,
      long checksumErrors,
      long dataErrors,
      long usedBytes,
      long availableBytes,
      double compressionRatio,
      int fragmentationPercent,
      long scrubAgeSeconds) {}
}
