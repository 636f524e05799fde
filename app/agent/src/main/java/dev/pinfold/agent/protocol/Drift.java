package dev.pinfold.agent.protocol;

import org.jspecify.annotations.Nullable;

/// A difference between the daemon's pins and the placements.
///
/// @param held true if the daemon has a pin whose placement is missing or failed; false if the
///   daemon lacks a pin whose placement is pinned
/// @param rootBytes the size of the root block, after a requested check; otherwise 0
/// @param hashed whether all blocks of a held replica have just matched their hashes
/// @param synced whether a held replica is on disk
/// @param damaged whether a replica is not held because of a missing or corrupt block
/// @param direct whether only a direct pin was checked
public record Drift(
    String cid,
    boolean held,
    long rootBytes,
    boolean hashed,
    boolean synced,
    boolean damaged,
    boolean direct) {

  public Drift(String cid, boolean held) {
    this(cid, held, 0, false, false, false, false);
  }

  /// The result of a successful check of a direct pin.
  public static Drift checkedDirect(String cid) {
    return new Drift(cid, true, 0, true, false, false, true);
  }

  /// The result of a successful check of a recursive pin.
  public static Drift checked(String cid, long rootBytes, boolean hashed) {
    return new Drift(cid, true, rootBytes, hashed, false, false, false);
  }

  public static Drift lost(String cid, boolean damaged) {
    return new Drift(cid, false, 0, false, false, damaged, false);
  }

  public Drift asSynced() {
    return new Drift(cid, held, rootBytes, hashed, true, damaged, direct);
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
  /// @param awaited whether a quota waits for that size
  public record Answer(String cid, Action action, @Nullable Long measureEpoch, boolean awaited) {
    public Answer(String cid, Action action) {
      this(cid, action, null, false);
    }
  }
}
