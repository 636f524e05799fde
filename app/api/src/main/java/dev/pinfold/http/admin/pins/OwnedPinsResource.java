package dev.pinfold.http.admin.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.IfMatch;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.admin.support.PinSpecJson;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.idempotency.IdempotencyKey;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves one owner's versioned request for one CID. `If-Match` makes a change conditional. If the
/// request has another version, nothing changes and the response is 412 with both versions. Version
/// 0 means that no request exists.
public final class OwnedPinsResource {

  private final PinService service;
  private final PinStore store;
  private final Owners owners;
  private final PinSpecJson wishes;
  private final PinJson pins;

  public OwnedPinsResource(
      PinService service, PinStore store, Peers peers, Owners owners, Clock clock) {
    this.service = service;
    this.store = store;
    this.owners = owners;
    this.wishes = new PinSpecJson(clock);
    this.pins = new PinJson(store, peers, owners);
  }

  private Owner owner(Exchange exchange) {
    return owners.require(exchange.path("owner"));
  }

  public void get(Exchange exchange) {
    Parameters.of(exchange);
    Owner owner = owner(exchange);
    Cid cid = PinsResource.cid(exchange);
    Pin pin = store.pin(cid);
    RequestRef ref = pin == null ? null : pin.requests().keyed(owner.number());
    PinRequest request = ref == null ? null : store.request(ref.id());
    if (request == null) {
      throw Scope.notPinned(cid);
    }
    answer(exchange, request);
  }

  public void put(Exchange exchange) {
    Parameters.of(exchange);
    Owner owner = owner(exchange);
    Cid cid = PinsResource.cid(exchange);
    byte[] body = exchange.bytes();
    PinSpec spec = wishes.read(Members.optionalBody(body));
    Wish wish =
        new Wish(
            cid, spec, true, operation(exchange, owner, body), IfMatch.of(exchange).expected());
    finish(exchange, service.want(owner, List.of(wish)).getFirst());
  }

  public void delete(Exchange exchange) {
    Parameters.of(exchange);
    Owner owner = owner(exchange);
    Withdrawal withdrawal =
        new Withdrawal(
            PinsResource.cid(exchange),
            null,
            operation(exchange, owner, exchange.bytes()),
            IfMatch.of(exchange).expected());
    finish(exchange, service.release(owner, List.of(withdrawal)).getFirst());
  }

  private static @Nullable Operation operation(Exchange exchange, Owner owner, byte[] body) {
    IdempotencyKey key = IdempotencyKey.of(exchange);
    return key == null
        ? null
        : key.operation(owner.number(), exchange.method(), exchange.rawPath(), body);
  }

  private void finish(Exchange exchange, Outcome outcome) {
    if (outcome instanceof Outcome.Refused(Problem problem)
        && problem.code().equals(ErrorCodes.VERSION_CONFLICT)) {
      throw Failure.of(problem, 412).raise();
    }
    Outcome.Done done = outcome.orThrow();
    PinRequest request = done.request();
    if (request == null) {
      throw new IllegalStateException("The outcome of a change has no request");
    }
    if (done.repeated()) {
      exchange.setHeader("Idempotency-Replayed", "true");
    }
    answer(exchange, request);
  }

  private void answer(Exchange exchange, PinRequest request) {
    exchange.setHeader("ETag", "\"" + request.version() + "\"");
    exchange.json(Json.document(json -> pins.request(request, json)));
  }
}
