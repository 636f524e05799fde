package dev.pinfold.model;

import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The summary of a request that is stored in its pin.
///
/// @param keyed whether the request is unique per owner and CID, as in the cluster API; pinning the
///     CID again then updates the request
/// @param replicationMin the minimum number of copies; -1 for all peers
public record RequestRef(
    RequestId id, boolean keyed, PinMode mode, int replicationMin, int replicationMax) {

  /// The number of the owner.
  public int owner() {
    return id.owner();
  }

  /// Returns the summary of this request after it has failed on its owner's byte quota. It asks for
  /// at most zero replicas, and so affects neither the mode nor the replication of its pin.
  public RequestRef rejected() {
    return new RequestRef(id, keyed, PinMode.DIRECT, 1, 0);
  }

  /// Returns whether the request has [failed][#rejected] whatever the status of its pin.
  public boolean isRejected() {
    return replicationMax == 0 && replicationMin == 1 && mode == PinMode.DIRECT;
  }

  /// Returns whether peers keep content for this request.
  public boolean isActive() {
    return !isRejected() && !id.isBlockSize();
  }

  /// Returns the leading request, whose options the cluster API shows: the oldest keyed request,
  /// or else the oldest request. A retention leads only if no owner has a request. Returns null for
  /// an empty list.
  ///
  /// @param refs in the order of their ids
  public static @Nullable RequestId leading(List<RequestRef> refs) {
    for (RequestRef ref : refs) {
      if (ref.keyed()) {
        return ref.id();
      }
    }
    for (RequestRef ref : refs) {
      if (!ref.id().isRetention()) {
        return ref.id();
      }
    }
    // A block size sorts last.
    return refs.isEmpty() || refs.getFirst().id().isBlockSize() ? null : refs.getFirst().id();
  }

  /// The most peers that any of the requests wants, -1 for all.
  public static int widest(List<RequestRef> refs, ToIntFunction<RequestRef> peers) {
    int widest = 0;
    for (int i = 0; i < refs.size(); i++) {
      int wanted = peers.applyAsInt(refs.get(i));
      if (wanted < 0) {
        return -1;
      }
      widest = Math.max(widest, wanted);
    }
    return widest;
  }
}
