package dev.pinfold.pins.requests;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Standing;
import dev.pinfold.pins.rules.DirectRules;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Links a replaced root to its successor, the request that replaced it.
///
/// A retention is stored as a request of [RequestId#RETENTION_OWNER] on the replaced root, with the
/// link in its metadata. Its [id][RequestId#ofRetention] starts with the owner and a hash of the
/// successor, so a range of ids finds the retentions of either.
///
/// @param successorCid the CID that the successor pins
/// @param successor the successor's id with the owner masked, so that it survives a hand-over
record Retention(Cid successorCid, RequestId successor) {

  private static final String CID_KEY = DirectRules.SUCCESSOR_CID;
  private static final String REQUEST_KEY = DirectRules.SUCCESSOR_REQUEST;
  private static final String TIME_KEY = "pinfold.replaced-at";

  /// Returns the link to a successor.
  static Retention until(Cid cid, RequestId successor) {
    return new Retention(cid, masked(successor));
  }

  /// Reads the link from a stored retention.
  static Retention of(PinRequest stored) {
    Map<String, String> metadata = stored.spec().metadata();
    return new Retention(
        Cid.parse(Objects.requireNonNull(metadata.get(CID_KEY))),
        RequestId.parse(Objects.requireNonNull(metadata.get(REQUEST_KEY))).orElseThrow());
  }

  /// Returns the time of the replacement. Only later hashes of the successor's replicas count.
  /// Release 1.0.0 stored no time.
  static Instant since(PinRequest stored) {
    String time = stored.spec().metadata().get(TIME_KEY);
    return time == null ? Instant.EPOCH : Instant.parse(time);
  }

  private static RequestId masked(RequestId id) {
    return id.of(RequestId.RETENTION_OWNER);
  }

  /// Returns the id of the retention on a root. It is deterministic, so a retry adds no duplicate.
  RequestId id(Cid root, int payer) {
    UUID hash = UUID.nameUUIDFromBytes((successor + " " + root).getBytes(UTF_8));
    return RequestId.ofRetention(
        payer,
        (int) (successor.millis() ^ successor.uuid().getLeastSignificantBits()),
        hash.getLeastSignificantBits());
  }

  /// Returns the spec of a retention that keeps the mode and replication of a replaced request. It
  /// does not expire, because the successor determines its lifetime.
  PinSpec spec(PinSpec replaced, Instant now) {
    return replaced.toBuilder()
        .metadata(
            Map.of(
                CID_KEY,
                successorCid.toString(),
                REQUEST_KEY,
                successor.toString(),
                TIME_KEY,
                now.truncatedTo(ChronoUnit.MILLIS).toString()))
        .expireAt(null)
        .pinUpdate(null)
        .build();
  }

  /// Returns whether the successor still exists and is not yet replicated well enough to release
  /// the root. A failed successor still needs the root, because it can be recovered.
  ///
  /// @param next the pin of [#successorCid], or null if it does not exist
  /// @param since the time of the replacement
  boolean isNeeded(
      Pin root, @Nullable Pin next, Instant since, Confirmations confirmations, Instant now) {
    RequestRef request = find(next);
    if (next == null || request == null) {
      return false;
    }
    Assessment assessment = Assessment.of(next, confirmations, now);
    // A pin on all peers is `pinned` with one copy. Waiting for every live holder of the root keeps
    // the number of copies from dropping to one.
    return next.statusOf(request) != PinStatus.PINNED
        || !assessment.isSafeFor(request, since)
        || (request.replicationMin() < 0
            && Assessment.of(root, confirmations, now).peers(Standing.LIVE).stream()
                .anyMatch(assessment::awaits));
  }

  /// Returns the successor, or null if it was removed.
  @Nullable RequestRef find(@Nullable Pin next) {
    return next == null
        ? null
        : next.requests().stream()
            .filter(ref -> masked(ref.id()).equals(successor))
            .findAny()
            .orElse(null);
  }
}
