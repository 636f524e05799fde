package dev.pinfold.http.pinning;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Withdrawal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the calling owner's requests. Other owners' requests are treated as nonexistent.
final class OwnRequests {

  private final PinService service;

  OwnRequests(PinService service) {
    this.service = service;
  }

  /// Parses a request ID.
  /// @throws ProblemException `request_not_found` if it is invalid, because IDs are opaque to
  ///     clients
  static RequestId id(String text) {
    return RequestId.parse(text).orElseThrow(() -> Refusals.unknownRequest(text));
  }

  /// Returns the request with this ID.
  /// @throws ProblemException `request_not_found`
  PinRequest find(Owner owner, String text) {
    return find(owner, text, service.store()::request);
  }

  PinRequest find(Owner owner, String text, Function<RequestId, @Nullable PinRequest> read) {
    RequestId id = id(text);
    PinRequest request = id.owner() == owner.number() ? read.apply(id) : null;
    if (request == null) {
      throw Refusals.unknownRequest(text);
    }
    return request;
  }

  /// Returns the request that an operation created. For a retry, returns its current state if it
  /// still exists.
  PinRequest made(Outcome.Done done) {
    PinRequest made = Objects.requireNonNull(done.request(), "request");
    PinRequest present = done.repeated() ? service.store().request(made.id()) : null;
    return present == null ? made : present;
  }

  boolean isDone(@Nullable Operation operation) {
    return operation != null && service.store().outcomeOf(operation) != null;
  }

  /// Removes a request, unless this operation has already removed it.
  /// @throws ProblemException `request_not_found`, `owner_suspended`
  void release(Owner owner, String text, @Nullable Operation operation) {
    if (!isDone(operation)) {
      release(owner, List.of(find(owner, text)), operation).getFirst().orThrow();
    }
  }

  /// Removes requests.
  /// @return one outcome per request, in order; a concurrently removed one yields
  ///     `request_not_found`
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
              && problem.code().equals("not_pinned");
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
    List<PinRequest> newest = service.store().requests(query, 1, null).requests();
    if (newest.isEmpty()) {
      throw Refusals.unpinnedCid(cid);
    }
    return newest.getFirst();
  }
}
