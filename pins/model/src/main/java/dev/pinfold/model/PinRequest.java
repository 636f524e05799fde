package dev.pinfold.model;

import java.time.Instant;

/// An owner's request to keep a CID pinned.
///
/// @param keyed whether the request is unique per owner and CID, as in the cluster API
/// @param created the creation time that the client gave, or else the arrival time; lists are
///   sorted by the timestamp in the id instead
/// @param status follows from the replicas of the request's mode and class
/// @param version increases with every change, even if the request is removed and created again
public record PinRequest(
    RequestId id,
    Cid cid,
    boolean keyed,
    PinSpec spec,
    Instant created,
    PinStatus status,
    long version) {

  /// The number of the owner.
  public int owner() {
    return id.owner();
  }

  public PinRequest with(PinStatus newStatus) {
    return new PinRequest(id, cid, keyed, spec, created, newStatus, version);
  }
}
