package dev.pinfold.agent.protocol;

import org.jspecify.annotations.Nullable;

/// A difference between the daemon's pins and the placements.
///
/// @param held true if the daemon has a pin whose placement is missing or failed; false if the
///     daemon lacks a pin whose placement is pinned
/// @param rootBytes the size of the root block, after a requested check; otherwise 0
public record Drift(String cid, boolean held, long rootBytes) {

  public Drift(String cid, boolean held) {
    this(cid, held, 0);
  }

  /// The action that the server took.
  public enum Action {
    /// The server queued a pin for a missing CID, or an unpin for an unwanted one.
    QUEUED,
    /// The placement now matches the daemon, or has changed since the page was read.
    SETTLED,
    /// The server does not manage this pin and leaves it in place.
    IGNORED
  }

  /// The server's response to a reported difference.
  ///
  /// @param measureEpoch the epoch with which to report the size of an adopted DAG, or null
  public record Answer(String cid, Action action, @Nullable Long measureEpoch) {
    public Answer(String cid, Action action) {
      this(cid, action, null);
    }
  }
}
