package dev.pinfold.http.pinning;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.QuotaFailures;
import dev.pinfold.pins.service.Withdrawal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the calling owner's requests. Other owners' requests are treated as nonexistent.
final class OwnRequests {

  private final PinService service;
  private final PinStore store;
  private final QuotaFailures quotaFailures;

  OwnRequests(PinService service, PinStore store, QuotaFailures quotaFailures) {
    this.service = service;
    this.store = store;
    this.quotaFailures = quotaFailures;
  }

  /// Parses a request ID. IPFS Cluster uses CIDs as request IDs, so a CID stands for the owner's
  /// keyed request on it, such as an imported one.
  ///
  /// @throws ProblemException `request_not_found` if it is invalid, because IDs are opaque to
  ///   clients
  RequestId id(Owner owner, String text) {
    return RequestId.parse(text)
        .or(() -> keyed(owner, text))
        .orElseThrow(() -> Refusals.unknownRequest(text));
  }

  /// Returns the request that a CID stands for in a replacement. If the operation has already
  /// removed that request, returns an ID that no request has, so that a retry gets the first
  /// result.
  RequestId replaced(Owner owner, String cid, @Nullable Operation operation) {
    return isDone(operation)
        ? keyed(owner, cid).orElse(RequestId.of(0, RequestId.RETENTION_OWNER, 0))
        : id(owner, cid);
  }

  private Optional<RequestId> keyed(Owner owner, String text) {
    Cid cid;
    try {
      cid = Cid.parse(text);
    } catch (ProblemException _) {
      return Optional.empty();
    }
    Pin pin = store.pin(cid);
    if (pin == null) {
      return Optional.empty();
    }
    return Optional.ofNullable(pin.requests().keyed(owner.number())).map(RequestRef::id);
  }

  /// Returns the request with this ID.
  ///
  /// @throws ProblemException `request_not_found`
  PinRequest find(Owner owner, String text) {

    RequestId id = id(owner, text);
    PinRequest request = id.owner() == owner.number() ? store.request(id) : null;
    if (request == null) {
      throw Refusals.unknownRequest(text);
    }
    return request;
  }

  /// Returns the request that an operation created. For a retry, returns its current state if it
  /// still exists.
  PinRequest made(Outcome.Done done) {
    PinRequest made = Objects.requireNonNull(done.request(), "request");
    PinRequest present = done.repeated() ? store.request(made.id()) : null;
    return present == null ? made : present;
  }

  boolean isDone(@Nullable Operation operation) {
    return operation != null && store.outcomeOf(operation) != null;
  }

  /// Removes a request, unless this operation has already removed it.
  ///
  /// @throws ProblemException `request_not_found`, `owner_suspended`
  void release(Owner owner, String text, @Nullable Operation operation) {
    if (!isDone(operation)) {
      RequestId id = id(owner, text);
      PinRequest request = service.request(owner, id);
      if (request != null) {
        release(owner, List.of(request), operation).getFirst().orThrow();
      } else if (!quotaFailures.remove(owner, id)) {
        throw Refusals.unknownRequest(text);
      }
    }
  }

  /// Removes requests.
  ///
  /// @return one outcome per request, in order; a concurrently removed one yields
  ///   `request_not_found`
  /// @throws ProblemException `owner_suspended`
  List<Outcome> release(Owner owner, List<PinRequest> requests) {
    return release(owner, requests, null);
  }

  private List<Outcome> release(Owner owner, List<PinRequest> requests, @Nullable Operation ofOne) {
    List<Outcome> outcomes =
        service.release(
            owner,
            requests.stream().map(each -> Withdrawal.of(each.cid(), each.id()).as(ofOne)).toList());
    List<Outcome> told = new ArrayList<>(outcomes.size());
    for (int i = 0; i < outcomes.size(); i++) {
      Outcome outcome = outcomes.get(i);
      boolean gone =
          outcome instanceof Outcome.Refused(Problem problem)
              && problem.code().equals(ErrorCodes.NOT_PINNED);
      told.add(
          gone
              ? new Outcome.Refused(
                  Refusals.unknownRequest(requests.get(i).id().toString()).problem())
              : outcome);
    }
    return told;
  }

  /// The newest request on a CID.
  ///
  /// @throws ProblemException `cid_not_pinned`
  PinRequest newest(Owner owner, Cid cid) {
    RequestQuery query = RequestQuery.of(owner.number()).withCids(List.of(cid));
    List<PinRequest> newest = store.requests(query, 1, null).requests();
    if (newest.isEmpty()) {
      throw Refusals.unpinnedCid(cid);
    }
    return newest.getFirst();
  }
}
