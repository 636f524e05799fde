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

/// Finds requests of the client's owner. Requests of others are not found, as if they did not
/// exist.
final class OwnRequests {

  private final PinService service;

  OwnRequests(PinService service) {
    this.service = service;
  }

  /// Parses an id.
  ///
  /// @throws ProblemException `request_not_found` if it is invalid: ids are opaque to clients, so
  ///     an unknown text is not malformed
  static RequestId id(String text) {
    return RequestId.parse(text).orElseThrow(() -> Refusals.unknownRequest(text));
  }

  /// The request of that id.
  ///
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

  /// The request that an operation made: as it was then, or, for a repetition, as it is now if it
  /// still exists.
  PinRequest made(Outcome.Done done) {
    PinRequest made = Objects.requireNonNull(done.request(), "request");
    PinRequest present = done.repeated() ? service.store().request(made.id()) : null;
    return present == null ? made : present;
  }

  boolean isDone(@Nullable Operation operation) {
    return operation != null && service.store().outcomeOf(operation) != null;
  }

  /// Removes the request of that id, unless this very operation has.
  ///
  /// @throws ProblemException `request_not_found`, `owner_suspended`
  void release(Owner owner, String text, @Nullable Operation operation) {
    if (!isDone(operation)) {
      release(owner, List.of(find(owner, text)), operation).getFirst().orThrow();
    }
  }

  /// Removes requests.
  ///
  /// @return an outcome for each, in their order; one that was removed meanwhile is refused as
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
