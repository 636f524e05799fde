package dev.pinfold.agent.protocol;

import org.jspecify.annotations.Nullable;

/// A difference between the daemon's pins and the placements.
///
/// @param held true if the daemon has a pin whose placement is missing or failed; false if the
///     daemon lacks a pin whose placement is pinned
/// @param rootBytes the size of the root block, after a requested check; otherwise 0
/// @param hashed whether all blocks of a held replica have just matched their hashes
/// @param synced whether a held replica is on disk
/// @param damaged whether a replica is not held because of a missing or corrupt block
public record Drift(
    String cid, boolean held, long rootBytes, boolean hashed, boolean synced, boolean damaged) {

  public Drift(String cid, boolean held) {
    this(cid, held, 0, false, false, false);
  }

  /// The result of a successful check.
  public static Drift checked(String cid, long rootBytes, boolean hashed) {
    return new Drift(cid, true, rootBytes, hashed, false, false);
  }

  public static Drift lost(String cid, boolean damaged) {
    return new Drift(cid, false, 0, false, false, damaged);
  }

  public Drift asSynced() {
    return new Drift(cid, held, rootBytes, hashed, true, damaged);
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
