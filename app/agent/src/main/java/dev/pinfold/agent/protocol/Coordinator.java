package dev.pinfold.agent.protocol;

import java.io.InputStream;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The agent's view of the Pinfold server. Implementations are thread-safe.
///
/// Every call may fail with a `ProblemException`. All calls are idempotent and may be retried.
public interface Coordinator {

  /// Reports that the peer is alive, with its state. When the server sees a new session, it
  /// requeues all unfinished work that it leased to earlier sessions of the peer.
  Heartbeat.Answer heartbeat(Heartbeat heartbeat);

  /// Leases up to `max` work items, most urgent first, and waits up to `wait` if there are none. An
  /// item is handed out again unless it is acknowledged.
  List<WorkItem> work(String peer, int max, Duration wait);

  /// Like [#work(String, int, Duration)], but shares the work fairly if the server supports that.
  ///
  /// @param perGroup the maximum number of unfinished items per owner and priority
  default List<WorkItem> work(String peer, int max, int perGroup, Duration wait) {
    return work(peer, max, wait);
  }

  /// Reports the state of work items. Returns one response per acknowledgement, in order.
  List<Acknowledgement.Answer> acknowledge(String peer, List<Acknowledgement> acknowledgements);

  /// Returns a page of the peer's placements, in a stable order.
  ///
  /// @param after the cursor from the previous page, or null for the first page
  Placement.Page placements(String peer, @Nullable String after, int max);

  /// Returns a page of the peer's placements in some digest buckets. The page may also have
  /// placements of other buckets.
  default Placement.Page placements(String peer, BitSet buckets, @Nullable String after, int max) {
    return placements(peer, after, max);
  }

  /// Returns the digests of the peer's pinned placements, or null if the server keeps none.
  default @Nullable Digests digests(String peer) {
    return null;
  }

  /// Reports differences between the daemon and the placements. Returns one response per
  /// difference, in order.
  List<Drift.Answer> drift(String peer, List<Drift> drift);

  /// Returns a page of the pins whose local blocks a garbage collection must keep.
  ///
  /// @param after the cursor from the previous page, or null for the first page
  ProtectedPins protectedPins(String peer, @Nullable String after);

  /// Returns those of at most 1,000 CIDs that have to be removed because of the denylist.
  ///
  /// @param blocks whether the CIDs are raw blocks; otherwise they are pins without a placement
  List<String> denied(String peer, List<String> cids, boolean blocks);

  /// Reports the result of an [OtherPinsRequest].
  void otherPins(String peer, OtherPinsRequest.Result result);

  /// Sends the body of an [Export], and returns the reason for each rejected CID. Only a
  /// coordinator that hands out exports has to implement this.
  default Map<String, String> export(String peer, String id, InputStream body) {
    throw new UnsupportedOperationException("this coordinator has no content backup");
  }

  /// Downloads a segment of a pin. Only a coordinator that sets [WorkItem#backup] has to implement
  /// this.
  default BackupSegment backupSegment(String peer, String cid, int number) {
    throw new UnsupportedOperationException("this coordinator has no content backup");
  }

  /// Returns the stored progress of the peer's scrub, or null if the server does not store any.
  ///
  /// @param report the progress to store first, or null
  default @Nullable ScrubState scrub(String peer, @Nullable ScrubState report) {
    return null;
  }
}
