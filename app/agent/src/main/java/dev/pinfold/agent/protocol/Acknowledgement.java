package dev.pinfold.agent.protocol;

import org.jspecify.annotations.Nullable;

/// The reported state of a work item.
///
/// @param epoch the epoch of the work item
/// @param error the reason for [State#FAILED], or the progress for [State#PINNING]; otherwise null
/// @param sizeBytes the size of the pinned DAG, including linked blocks; null if unknown
/// @param hashed whether all blocks of the pinned replica, or the local ones of a failed fetch,
///   have just matched their hashes
/// @param synced whether the pinned replica or root is on disk
/// @param rootBytes the size of the root block, if it was [pinned first][WorkItem#rootFirst] and
///   matched its hash; otherwise 0
public record Acknowledgement(
    String cid,
    long epoch,
    State state,
    @Nullable String error,
    @Nullable Long sizeBytes,
    boolean hashed,
    boolean synced,
    long rootBytes) {

  public Acknowledgement(
      String cid,
      long epoch,
      State state,
      @Nullable String error,
      @Nullable Long sizeBytes,
      boolean hashed,
      boolean synced) {
    this(cid, epoch, state, error, sizeBytes, hashed, synced, 0);
  }

  public Acknowledgement(
      String cid, long epoch, State state, @Nullable String error, @Nullable Long sizeBytes) {
    this(cid, epoch, state, error, sizeBytes, false, false);
  }

  public static Acknowledgement of(WorkItem item, State state, @Nullable String error) {
    return new Acknowledgement(item.cid(), item.epoch(), state, error, null);
  }

  public boolean isPinned() {
    return state == State.PINNED;
  }

  /// Returns whether the report is about blocks that must be on disk first.
  public boolean needsSync() {
    return isPinned() || rootBytes > 0;
  }

  public Acknowledgement withRoot(long bytes) {
    return bytes == rootBytes
        ? this
        : new Acknowledgement(cid, epoch, state, error, sizeBytes, hashed, synced, bytes);
  }

  public Acknowledgement asSynced() {
    return new Acknowledgement(cid, epoch, state, error, sizeBytes, hashed, true, rootBytes);
  }

  public Acknowledgement asFailed(String reason) {
    return new Acknowledgement(cid, epoch, State.FAILED, reason, null);
  }

  /// Returns this report for a late delivery. The server takes the arrival for the time of a hash.
  public Acknowledgement delayed() {
    return new Acknowledgement(cid, epoch, state, error, sizeBytes).withRoot(rootBytes);
  }

  /// The state of the work.
  public enum State {
    /// The pin is in progress. Repeating this state extends the lease.
    PINNING,
    PINNED,
    /// The pin or unpin failed. The server decides whether and when to retry it.
    FAILED,
    /// The unpin is in progress. Repeating this state extends the lease.
    UNPINNING,
    UNPINNED;

    /// Returns whether this is a final state.
    public boolean ended() {
      return switch (this) {
        case PINNING, UNPINNING -> false;
        case PINNED, FAILED, UNPINNED -> true;
      };
    }
  }

  /// The action that the peer should take for a CID after a stale acknowledgement.
  public enum Now {
    NOTHING,
    UNPIN
  }

  /// The server's response to an acknowledgement.
  public sealed interface Answer {
    /// The state was recorded, now or earlier.
    record Accepted(String cid) implements Answer {}

    /// The epoch is out of date, so nothing was recorded. The required action is also in the peer's
    /// queue, so ignoring this response only delays it.
    ///
    /// @param epoch the current epoch of the CID at this peer
    record Stale(String cid, Now now, long epoch) implements Answer {}
  }
}
