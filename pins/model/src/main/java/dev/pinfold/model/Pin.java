package dev.pinfold.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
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
/// @param status the progress toward the widest of the requests. Users see [#statusOf(RequestRef)]
/// @param size the size of the content in bytes; 0 if no peer has reported it
/// @param rootSize the size of the root block while direct requests share the pin with recursive
///   ones; otherwise 0. See [Charges#rootSize]
/// @param version increases with every change, even if the pin is removed and created again
public record Pin(
    Cid cid,
    PinSpec spec,
    Instant created,
    @Nullable RequestId lead,
    Requests requests,
    List<String> allocations,
    SortedMap<String, Placement> placements,
    PinStatus status,
    long size,
    long rootSize,
    Instant updated,
    long version) {

  public Pin {
    allocations = List.copyOf(allocations);
  }

  /// A pin without a root size.
  public Pin(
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
    this(
        cid,
        spec,
        created,
        lead,
        Requests.of(requests),
        allocations,
        placements,
        status,
        size,
        0,
        updated,
        version);
  }

  /// How many peers must hold it, -1 for all.
  public int replicationMin() {
    return RequestRef.widest(requests.kinds(), RequestRef::replicationMin);
  }

  /// How many peers should hold it, -1 for all.
  public int replicationMax() {
    return RequestRef.widest(requests.kinds(), RequestRef::replicationMax);
  }

  /// Recursive if any request is.
  public PinMode mode() {
    for (RequestRef request : requests.kinds()) {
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
    List<RequestRef> kinds = requests.kinds();
    for (int i = 0; i < kinds.size(); i++) {
      if (kinds.get(i).isActive()) {
        return false;
      }
    }
    return true;
  }

  /// Returns the status of one of the pin's requests.
  public PinStatus statusOf(RequestRef request) {
    return request.isRejected()
        ? PinStatus.FAILED
        : Objects.requireNonNullElse(request.status(), status);
  }

  /// Returns the status of the request with this id.
  public PinStatus statusOf(RequestId id) {
    RequestRef request = requests.find(id);
    return request == null ? status : statusOf(request);
  }

  /// Returns whether the request with this id is [rejected][RequestRef#isRejected].
  public boolean hasRejected(RequestId id) {
    RequestRef request = requests.find(id);
    return request != null && request.isRejected();
  }

  /// Returns whether the request with this id was rejected by its owner's byte quota.
  public boolean hasRejectedOnQuota(RequestId id) {
    RequestRef request = requests.find(id);
    return request != null && request.isRejected() && !request.isDetached();
  }

  /// Returns whether any request has a storage class.
  public boolean hasClasses() {
    for (RequestRef request : requests.kinds()) {
      if (request.label() != null) {
        return true;
      }
    }
    return false;
  }

  /// Returns the placements as they serve the requests of one mode. A direct request needs only the
  /// [root][Evidence#root].
  public SortedMap<String, Placement> placementsFor(PinMode mode) {
    if (mode == PinMode.RECURSIVE) {
      return placements;
    }
    SortedMap<String, Placement> served = new TreeMap<>(placements);
    served.replaceAll((_, placement) ->
        placement.evidence().root()
            ? placement
                .observed(PlacementStatus.PINNED, placement.observed(), null)
                .with(placement.evidence())
            : placement);
    return served;
  }

  /// Returns the pin as it appears to the owner of some of its requests: with their status, and
  /// with the size and the replicas of their mode.
  ///
  /// @param own at least one of the pin's requests, in order
  /// @param leading the options to show
  public Pin restrictedTo(List<RequestRef> own, PinSpec leading, Instant since) {
    Pin view =
        withRequests(
            own.stream().map(ref -> ref.withStatus(statusOf(ref))).toList(), leading, since);
    if (view.isReleased()) {
      // The replicas of a rejected request belong to the other owners.
      return view.with(Map.of(), PinStatus.FAILED, updated, version).withAllocations(List.of());
    }
    RequestId first = RequestRef.leading(own.stream().filter(RequestRef::isActive).toList());
    return view.withSize(Charges.expected(this, view.mode()))
        .with(
            placementsFor(view.mode()), statusOf(Objects.requireNonNull(first)), updated, version);
  }

  /// Returns the pin to store as the outcome of an operation. If it has pages, the result keeps
  /// only the [kinds][Requests#kinds] and the requests of one owner.
  public Pin summarizedFor(int owner) {
    if (requests.pages().isEmpty()) {
      return this;
    }
    return withRequests(
        Stream.concat(requests.kinds().stream(), requests.ofPayer(owner).stream())
            .distinct()
            .sorted(Comparator.comparing(RequestRef::id))
            .toList());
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
    Requests next = Requests.of(changed);
    return new Pin(
        cid,
        leading,
        since,
        RequestRef.leading(next.kinds()),
        next,
        allocations,
        placements,
        status,
        size,
        rootSize,
        updated,
        version);
  }

  /// Returns the pin with other requests, of which the same one leads.
  public Pin withRequests(List<RequestRef> changed) {
    return withRequests(changed, spec, created);
  }

  /// The same with other allocations.
  public Pin withAllocations(List<String> changed) {
    return new Pin(
        cid,
        spec,
        created,
        lead,
        requests,
        changed,
        placements,
        status,
        size,
        rootSize,
        updated,
        version);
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
        rootSize,
        updated,
        version);
  }

  /// Estimates the memory that its variable parts take on the heap, including shared pages.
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
        rootSize,
        updated,
        version);
  }

  /// Returns the pin with another [#rootSize].
  public Pin withRootSize(long bytes) {
    return new Pin(
        cid,
        spec,
        created,
        lead,
        requests,
        allocations,
        placements,
        status,
        size,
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
        rootSize,
        now,
        next);
  }
}
