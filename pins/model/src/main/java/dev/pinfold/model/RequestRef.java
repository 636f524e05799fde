package dev.pinfold.model;

import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The summary of a request that is stored in its pin.
///
/// @param keyed whether the request is unique per owner and CID, as in the cluster API; pinning the
///   CID again then updates the request
/// @param replicationMin the minimum number of copies; -1 for all peers
/// @param label the storage class, or null
/// @param tier the current tier, or null
/// @param status null if the request has the status of its pin; see [Pin#statusOf(RequestRef)]
/// @param unchecked whether the size has yet to be checked against the owner's byte quota. Until
///   then, the request is not `pinned` and counts no bytes
public record RequestRef(
    RequestId id,
    boolean keyed,
    PinMode mode,
    int replicationMin,
    int replicationMax,
    @Nullable ClassLabel label,
    @Nullable TierLabel tier,
    @Nullable PinStatus status,
    boolean unchecked) {

  /// The bit of [#unchecked] in a [#stateCode].
  private static final int UNCHECKED = 8;

  /// The fields by which the rules tell requests apart. Requests of one kind need the same replicas
  /// and have the same status.
  record Kind(
      boolean keyed,
      boolean internal,
      boolean active,
      PinMode mode,
      int replicationMin,
      int replicationMax,
      String className,
      @Nullable Tier tier,
      @Nullable PinStatus status,
      boolean unchecked) {}

  /// A request without a class or a tier.
  public RequestRef(
      RequestId id, boolean keyed, PinMode mode, int replicationMin, int replicationMax) {
    this(id, keyed, mode, replicationMin, replicationMax, null, null, null, false);
  }

  /// Returns the summary of a request with these options.
  public static RequestRef of(RequestId id, boolean keyed, PinSpec spec) {
    return new RequestRef(
        id,
        keyed,
        spec.mode(),
        spec.replicationMin(),
        spec.replicationMax(),
        PlacementNotes.label(spec),
        PlacementNotes.tier(spec),
        null,
        false);
  }

  /// The number of the owner.
  public int owner() {
    return id.owner();
  }

  /// Returns the name of the storage class, or an empty string.
  public String className() {
    return label == null ? "" : label.name();
  }

  Kind kind() {
    return new Kind(
        keyed,
        id.isRetention(),
        isActive(),
        mode,
        replicationMin,
        replicationMax,
        className(),
        tier == null ? null : tier.tier(),
        status,
        unchecked);
  }

  /// Returns this summary for the request of another owner.
  public RequestRef withId(RequestId other, boolean isKeyed) {
    return new RequestRef(
        other, isKeyed, mode, replicationMin, replicationMax, label, tier, status, unchecked);
  }

  RequestRef withLabels(@Nullable ClassLabel otherLabel, @Nullable TierLabel otherTier) {
    return new RequestRef(
        id, keyed, mode, replicationMin, replicationMax, otherLabel, otherTier, status, unchecked);
  }

  /// A [rejected][#isRejected] request is always `failed`, and keeps its stored status.
  public RequestRef withStatus(@Nullable PinStatus other) {
    return isRejected() ? this : withStoredStatus(other);
  }

  private RequestRef withStoredStatus(@Nullable PinStatus other) {
    return other == status
        ? this
        : new RequestRef(
            id, keyed, mode, replicationMin, replicationMax, label, tier, other, unchecked);
  }

  public RequestRef withUnchecked(boolean other) {
    return other == unchecked
        ? this
        : new RequestRef(
            id, keyed, mode, replicationMin, replicationMax, label, tier, status, other);
  }

  /// Returns the stored form of [#status]: 0 for null, and otherwise its number plus 1. An
  /// [#unchecked] request adds 8.
  public int stateCode() {
    return (status == null ? 0 : status.number() + 1) | (unchecked ? UNCHECKED : 0);
  }

  /// Returns this summary with a decoded [#stateCode].
  public RequestRef withStateCode(int code) {
    int number = code & ~UNCHECKED;
    return withStoredStatus(number == 0 ? null : PinStatus.of(number - 1))
        .withUnchecked(number != code);
  }

  /// Returns the summary of this request after it has failed on its owner's byte quota. It asks for
  /// at most zero replicas, and so affects neither the mode nor the replication of its pin.
  public RequestRef rejected() {
    return new RequestRef(id, keyed, PinMode.DIRECT, 1, 0, label, tier, null, false);
  }

  /// Returns the summary of this request after it has used up its attempts, and another owner's
  /// have started. It is like a [#rejected] one, but no quota is the cause.
  public RequestRef detached() {
    return rejected().withStoredStatus(PinStatus.FAILED);
  }

  public boolean isDetached() {
    return isRejected() && status == PinStatus.FAILED;
  }

  /// Returns whether the request is [#rejected] or [#detached], and so has failed whatever the
  /// status of its pin.
  public boolean isRejected() {
    return replicationMax == 0 && replicationMin == 1 && mode == PinMode.DIRECT;
  }

  /// Returns whether peers keep content for this request.
  public boolean isActive() {
    return !isRejected() && !id.isMarker();
  }

  /// Returns the leading request, whose options the cluster API shows: the oldest keyed request, or
  /// else the oldest request. A retention leads only if no owner has a request. Returns null for an
  /// empty list.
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
    // Markers sort last.
    return refs.isEmpty() || refs.getFirst().id().isMarker() ? null : refs.getFirst().id();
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
