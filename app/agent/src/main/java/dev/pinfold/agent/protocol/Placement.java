package dev.pinfold.agent.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The server's record of one CID at this peer.
///
/// @param recursive whether a recursive pin is required
/// @param measureEpoch the epoch with which to report the size, if the server lacks it; otherwise
///   null
/// @param check whether to hash all blocks before the replica is confirmed or reported as held
/// @param unhashed whether the server knows of no hash of this pinned DAG
/// @param excessEpoch the epoch with which to acknowledge a pin that the daemon still has although
///   it exceeds a quota; otherwise null
public record Placement(
    String cid,
    Status status,
    boolean recursive,
    @Nullable Long measureEpoch,
    boolean check,
    boolean unhashed,
    @Nullable Long excessEpoch) {

  public Placement(String cid, Status status, boolean recursive) {
    this(cid, status, recursive, null, false, false, null);
  }

  /// Returns a pinned placement whose size the server may have requested.
  public static Placement pinned(String cid, boolean recursive, @Nullable Long measureEpoch) {
    return new Placement(cid, Status.PINNED, recursive, measureEpoch, false, false, null);
  }

  /// The state of a placement. Only [#PINNED] means that the daemon has the pin.
  public enum Status {
    QUEUED,
    PINNING,
    PINNED,
    FAILED,
    UNPIN_QUEUED,
    UNPINNING
  }

  /// A page of placements, in the server's order.
  ///
  /// @param next the cursor for the next page, or null on the last page
  public record Page(List<Placement> placements, @Nullable String next) {

    public Page {
      placements = List.copyOf(placements);
    }
  }
}
