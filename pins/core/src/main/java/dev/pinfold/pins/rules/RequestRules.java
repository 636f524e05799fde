package dev.pinfold.pins.rules;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.rules.PlacementRules.Retry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Adds, updates and removes the requests of a pin, then updates its placements to match.
final class RequestRules {

  /// Feeds, exports and migrations read all requests of a CID together, so an owner may have only
  /// this many requests for one CID before further ones must be small.
  private static final int LARGE_REQUESTS_MAX = 64;

  private static final int SMALL_BYTES = 8 << 10;

  private RequestRules() {}

  /// Makes a request, or changes one that the owner has.
  ///
  /// @throws ProblemException why it is refused
  static Change want(
      @Nullable Pin pin,
      Command.Want want,
      Function<RequestId, @Nullable PinRequest> requests,
      boolean upgraded,
      Instant now,
      long version) {
    PinSpec spec = want.spec();
    Texts.check(spec);
    PinRules.checkPrecondition(pin, want.allocator());
    RequestRef mine = pin == null ? null : find(pin, want);
    PinRequest before = mine == null ? null : requests.apply(mine.id());
    PinRules.checkVersion(want.expectedVersion(), before == null ? 0 : before.version());
    checkType(pin, before, spec);
    if (before != null
        && before.spec().mode() == PinMode.RECURSIVE
        && spec.mode() == PinMode.DIRECT
        && !isReversal(want, before)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.PINNED_RECURSIVELY,
              "cannot repin a CID which is already pinned in recursive mode"
                  + " (new pin is pinned as direct). Unpin it first."));
    }
    Pin found = pin == null ? Pin.bare(want.cid(), spec, want.created()) : pin;
    RequestId id = before == null ? want.id() : before.id();
    List<PinEvent> events = new ArrayList<>();
    if (before == null && !id.isRetention() && OverQuota.hasFailed(found)) {
      found = OverQuota.rejectFailed(found, now, events);
    } else if (upgraded && !id.isRetention()) {
      found = FailedRequests.detach(found, owner -> owner == id.owner());
    }
    Requests refs = with(found.requests(), RequestRef.of(id, want.keyed(), spec));
    if (refs.size() > LARGE_REQUESTS_MAX
        && isLarge(spec)
        && (before == null || !isLarge(before.spec()))
        && refs.ofOwner(id.owner()).size() > LARGE_REQUESTS_MAX) {

      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_LARGE_REQUESTS_ON_CID,
                  "the owner has too many pin requests for this CID to add a large one; use less metadata")
              .with("allowed", LARGE_REQUESTS_MAX));
    }
    Pin wanted =
        id.equals(RequestRef.leading(refs.kinds()))
            ? PlacementNotes.led(found, refs, spec, want.created())
            : found.withRequests(refs);
    PinEvent.Kind kind = before == null ? PinEvent.Kind.REQUESTED : PinEvent.Kind.CHANGED;
    events.add(PinEvent.by(id.owner(), kind, now));
    // A new request gets its own attempts, unless the content is already pinned.
    boolean newOrigins = !found.spec().origins().containsAll(spec.origins());
    boolean ownAttempts =
        !id.isRetention() && (found.status() != PinStatus.PINNED || OverQuota.hasStopped(found));
    Retry retry = before == null && !newOrigins && !ownAttempts ? Retry.NONE : Retry.FAILED;
    if (pin != null && pin.mode() == PinMode.DIRECT && wanted.mode() == PinMode.RECURSIVE) {
      // Peers have only the first block, and have measured only that.
      wanted = Charges.isSingleBlock(pin) ? wanted : wanted.withSize(0);
      retry = Retry.ALL;
    } else if (before == null
        && !id.isRetention()
        && spec.mode() == PinMode.DIRECT
        && DirectRules.needsRoot(wanted)
        && found.status() != PinStatus.PINNED) {
      // A new work item makes each peer pin and report the root block before it fetches the rest.
      retry = Retry.UNFINISHED;
    }
    Pin after = PlacementRules.place(wanted, want.allocator(), spec, retry, now, version, events);
    PinRequest request =
        new PinRequest(id, want.cid(), want.keyed(), spec, want.created(), after.status(), version);
    return new Change(
        pin, after, List.of(request), List.of(), events, new Outcome.Done(after, request, false));
  }

  /// Returns whether a command names one version of a keyed request by its ID, as the reversal of a
  /// rejected upload does. A client's keyed request always brings a new ID.
  private static boolean isReversal(Command.Want want, PinRequest before) {
    return want.keyed() && want.expectedVersion() != null && want.id().equals(before.id());
  }

  /// Rejects a change of a request's type, and a direct pin on the root of sharded content, which
  /// no peer would store.
  private static void checkType(@Nullable Pin pin, @Nullable PinRequest before, PinSpec spec) {
    PinType was = spec.type();
    if (before != null) {
      was = before.spec().type();
    } else if (pin != null && pin.isSharded() && spec.mode() == PinMode.DIRECT) {
      was = PinType.META;
    }
    if (was != spec.type()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.OTHER_PIN_TYPE,
              "cannot repin CID with different tracking method, clear state with pin rm to"
                  + " proceed. New: "
                  + spec.type().word()
                  + ". Was: "
                  + was.word()));
    }
  }

  private static boolean isLarge(PinSpec spec) {
    return spec.heapBytes() > SMALL_BYTES;
  }

  /// The requests with the one that is made or changed, in the order of their ids.
  private static Requests with(Requests refs, RequestRef ref) {
    boolean isNew = refs.find(ref.id()) == null;
    if (isNew && refs.size() >= PinRules.REQUESTS_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_REQUESTS_ON_CID,
                  "the CID has reached the maximum number of pin requests")
              .with("allowed", PinRules.REQUESTS_MAX));
    }
    if (isNew
        && refs.size() >= PinRules.OWN_REQUESTS_MAX
        && refs.ofOwner(ref.owner()).size() >= PinRules.OWN_REQUESTS_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_OWN_REQUESTS_ON_CID,
                  "the owner has reached the maximum number of pin requests for this CID")
              .with("allowed", PinRules.OWN_REQUESTS_MAX));
    }
    return refs.with(ref);
  }

  /// Removes a request. The pin stays until its peers have unpinned it.
  ///
  /// @throws ProblemException why it is refused
  static Change release(
      @Nullable Pin pin,
      Command.Release release,
      Function<RequestId, @Nullable PinRequest> requests,
      Instant now,
      long version) {
    RequestRef mine = pin == null ? null : find(pin, release);
    PinRequest request = mine == null ? null : requests.apply(mine.id());
    if (pin == null
        || mine == null
        || request == null
        || mine.owner() != release.owner()
        || mine.id().isMarker()) {
      throw PinRules.notPinned();
    }
    PinRules.checkVersion(release.expectedVersion(), request.version());
    PinRules.checkPrecondition(pin, release.allocator());
    Instant expiredBy = release.expiredBy();
    Instant expires = request.spec().expireAt();
    if (expiredBy != null && (expires == null || expires.isAfter(expiredBy))) {
      // It was prolonged since it was found to have expired.
      return Change.nothing(pin, new Outcome.Done(pin, request, false));
    }
    Requests refs = pin.requests().without(mine.id());
    Pin left = pin.withRequests(refs);
    RequestId lead = left.lead();
    if (lead != null && !lead.equals(pin.lead())) {
      PinRequest next = Objects.requireNonNull(requests.apply(lead));
      left = PlacementNotes.led(pin, refs, next.spec(), next.created());
    }
    if (left.isReleased() && left.mode() != pin.mode()) {
      // The mode now comes from a rejected request, and no longer says what was measured.
      left = left.withSize(0);
    }
    List<PinEvent> events = new ArrayList<>();
    PinEvent.Kind kind = expiredBy == null ? PinEvent.Kind.RELEASED : PinEvent.Kind.EXPIRED;
    events.add(new PinEvent(now, kind, release.owner(), "", request.id().toString()));
    Pin after =
        PlacementRules.place(left, release.allocator(), null, Retry.NONE, now, version, events);
    return new Change(
        pin,
        PinRules.unlessGone(after),
        List.of(),
        List.of(request),
        events,
        new Outcome.Done(pin, request, false));
  }

  /// Makes a request another owner's. The peers of the pin stay.
  ///
  /// @throws ProblemException `not_pinned`
  static Change handOver(
      @Nullable Pin pin,
      Command.HandOver over,
      Function<RequestId, @Nullable PinRequest> requests,
      Instant now,
      long version) {
    RequestRef old = pin == null ? null : pin.requests().find(over.id());
    PinRequest request = old == null ? null : requests.apply(old.id());
    if (pin == null || old == null || request == null) {
      throw PinRules.notPinned();
    }
    if (old.owner() == over.to()) {
      return Change.nothing(pin, new Outcome.Done(pin, request, false));
    }
    boolean isKeyed = old.keyed() && pin.requests().keyed(over.to()) == null;
    RequestId id = old.id().of(over.to());
    Requests refs = pin.requests().without(old.id()).with(old.withId(id, isKeyed));
    RequestId lead = Objects.requireNonNull(RequestRef.leading(refs.kinds()));
    PinRequest leading = lead.equals(id) ? request : Objects.requireNonNull(requests.apply(lead));
    Pin after =
        PlacementNotes.led(pin, refs, leading.spec(), leading.created())
            .with(pin.placements(), pin.status(), now, version);
    PinRequest made =
        new PinRequest(
            id, pin.cid(), isKeyed, request.spec(), request.created(), pin.statusOf(old), version);
    return new Change(
        pin,
        after,
        List.of(made),
        List.of(request),
        List.of(new PinEvent(now, PinEvent.Kind.CHANGED, over.to(), "", "handed over")),
        new Outcome.Done(after, made, false));
  }

  private static @Nullable RequestRef find(Pin pin, Command.Want want) {
    if (want.keyed()) {
      return pin.requests().keyed(want.id().owner());
    }
    return want.expectedVersion() == null ? null : pin.requests().find(want.id());
  }

  private static @Nullable RequestRef find(Pin pin, Command.Release release) {
    RequestId id = release.id();
    return id == null ? pin.requests().keyed(release.owner()) : pin.requests().find(id);
  }
}
