package dev.pinfold.model;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of one CID that has pin requests or that peers still have to unpin.
///
/// Its mode and replication factors satisfy all of its requests. The cluster API shows the name,
/// metadata and other options of the leading request.
///
/// @param spec the options of the leading request
/// @param created the creation time of the leading request
/// @param lead the id of the leading request; null after the last request is removed
/// @param requests all requests on the CID, sorted by id
/// @param allocations the peers that should hold the content; empty if all peers should
/// @param placements the state on each peer, by peer id
/// @param size the size of the content in bytes; 0 if no peer has reported it
/// @param version increases with every change, even if the pin is removed and created again
public record Pin(
    Cid cid,
    PinSpec spec,
    Instant created,
    @Nullable RequestId lead,
    List<RequestRef> requests,
    List<String> allocations,
    SortedMap<String, Placement> placements,
    PinStatus status,
    long size,
    Instant updated,
    long version) {

  public Pin {
    requests = List.copyOf(requests);
    allocations = List.copyOf(allocations);
  }

  /// How many peers must hold it, -1 for all.
  public int replicationMin() {
    return RequestRef.widest(requests, RequestRef::replicationMin);
  }

  /// How many peers should hold it, -1 for all.
  public int replicationMax() {
    return RequestRef.widest(requests, RequestRef::replicationMax);
  }

  /// Recursive if any request is.
  public PinMode mode() {
    for (RequestRef request : requests) {
      if (request.mode() == PinMode.RECURSIVE) {
        return PinMode.RECURSIVE;
      }
    }
    return isReleased() ? spec.mode() : PinMode.DIRECT;
  }

  /// Returns whether this is the root of sharded content that no request wants stored whole. Peers
  /// store its shards, so the root has no placements.
  public boolean isSharded() {
    return spec.type() == PinType.META
        && !isReleased()
        && (requests.stream().filter(RequestRef::isActive).count() == 1
            || mode() == PinMode.DIRECT);
  }

  /// Returns whether no request keeps the content. [Rejected][RequestRef#isRejected] ones may
  /// remain.
  public boolean isReleased() {
    for (int i = 0; i < requests.size(); i++) {
      if (requests.get(i).isActive()) {
        return false;
      }
    }
    return true;
  }

  /// Returns the status of one of the pin's requests.
  public PinStatus statusOf(RequestRef request) {
    return request.isRejected() ? PinStatus.FAILED : status;
  }

  /// Returns the status of the request with this id.
  public PinStatus statusOf(RequestId id) {
    return hasRejected(id) ? PinStatus.FAILED : status;
  }

  /// Returns whether the request with this id is [rejected][RequestRef#isRejected].
  public boolean hasRejected(RequestId id) {
    for (RequestRef request : requests) {
      if (request.isRejected() && request.id().equals(id)) {
        return true;
      }
    }
    return false;
  }

  /// A pin without requests and placements, to begin with.
  public static Pin bare(Cid cid, PinSpec spec, Instant created) {
    return new Pin(
        cid,
        spec,
        created,
        null,
        List.of(),
        List.of(),
        new TreeMap<>(),
        PinStatus.QUEUED,
        0,
        created,
        0);
  }

  /// The same with other requests.
  ///
  /// @param leading spec of the request that leads now
  /// @param since when that one was created
  public Pin withRequests(List<RequestRef> changed, PinSpec leading, Instant since) {
    return new Pin(
        cid,
        leading,
        since,
        RequestRef.leading(changed),
        changed,
        allocations,
        placements,
        status,
        size,
        updated,
        version);
  }

  /// The same with other allocations.
  public Pin withAllocations(List<String> changed) {
    return new Pin(
        cid, spec, created, lead, requests, changed, placements, status, size, updated, version);
  }

  /// Returns a copy with an [abridged][PinSpec#abridged] spec, for lists of many pins.
  public Pin abridged() {
    return spec.metadata().isEmpty() && spec.origins().isEmpty() ? this : with(spec.abridged());
  }

  Pin with(PinSpec other) {
    return new Pin(
        cid,
        other,
        created,
        lead,
        requests,
        allocations,
        placements,
        status,
        size,
        updated,
        version);
  }

  /// Estimates the memory that its variable parts take on the heap.
  public int heapBytes() {
    return spec.heapBytes() + 128 * (requests.size() + placements.size());
  }

  /// The same with content of this size.
  public Pin withSize(long bytes) {
    return new Pin(
        cid,
        spec,
        created,
        lead,
        requests,
        allocations,
        placements,
        status,
        bytes,
        updated,
        version);
  }

  /// The next version of it, with other placements and the status that follows from them.
  public Pin with(Map<String, Placement> changed, PinStatus newStatus, Instant now, long next) {
    return new Pin(
        cid,
        spec,
        created,
        lead,
        requests,
        allocations,
        new TreeMap<>(changed),
        newStatus,
        size,
        now,
        next);
  }
}
