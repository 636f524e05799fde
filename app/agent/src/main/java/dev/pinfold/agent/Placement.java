package dev.pinfold.agent;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the server thinks of one CID at this peer.
///
/// @param recursive whether it is wanted with all that it links to
/// @param measureEpoch the epoch with which to report the size, if the server lacks it; else null
public record Placement(String cid, Status status, boolean recursive, @Nullable Long measureEpoch) {

  public Placement(String cid, Status status, boolean recursive) {
    this(cid, status, recursive, null);
  }

  /// The state of a placement. Only [#PINNED] says that the daemon holds the CID.
  public enum Status {
    QUEUED,
    PINNING,
    PINNED,
    FAILED,
    UNPIN_QUEUED,
    UNPINNING
  }

  /// Placements in the server's order.
  ///
  /// @param next where the next page begins, or null after the last
  public record Page(List<Placement> placements, @Nullable String next) {

    public Page {
      placements = List.copyOf(placements);
    }
  }
}
