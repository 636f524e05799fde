package dev.pinfold.http.admin.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.owners.OwnersResource;
import dev.pinfold.http.admin.support.IfMatch;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.admin.support.PinSpecJson;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.idempotency.IdempotencyKey;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.requests.ExistingRequests;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.SpecEdit;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves individual pin requests by ID, whichever API created them.
public record RequestsResource(Services services, EditJson edits) {

  /// Creates the owner's keyed request, unless it already exists.
  public void add(Exchange exchange) {
    Scope scope = scope(exchange);
    Members body =
        Members.body(exchange).only("owner", "cid", "change", "class", "tier", "unless_pinned");
    Owner owner = scope.owner(body.required("owner", OwnersResource.NAME_CHARS_MAX));
    PinSpec spec =
        PlacementNotes.naming(
            edits.within(body, scope).apply(PinSpec.DEFAULT),
            body.text("class", "", OwnersResource.NAME_CHARS_MAX));
    Tier tier =
        ExtensionFields.tier(
            body.object(),
            (value, allowed) ->
                Members.invalid(
                    value.place(), value.asText(), ExtensionFields.listed(allowed, "or")));
    Operation operation = IdempotencyKey.relayed(exchange, owner.number(), 0);
    Wish wish =
        new Wish(
            PinSpecJson.cid(body, "cid"),
            PlacementNotes.namingTier(spec, tier),
            true,
            operation,
            0L);
    if (body.bool("unless_pinned", false)
        && ExistingRequests.cover(
            services.store(), owner.number(), services.store().pin(wish.cid()), spec)) {
      throw pinnedAlready();
    }
    Outcome outcome = services.pins().want(owner, List.of(wish)).getFirst();
    if (outcome instanceof Outcome.Refused(Problem problem)
        && problem.code().equals(ErrorCodes.VERSION_CONFLICT)) {
      throw pinnedAlready();
    }
    answer(exchange, outcome);
  }

  public void change(Exchange exchange) {
    Scope scope = scope(exchange);
    SpecEdit edit = edits.read(Members.body(exchange), scope);
    applyOnce(
        exchange,
        scope,
        (owner, request, operation) -> services.pins().change(owner, request, edit, operation));
  }

  public void remove(Exchange exchange) {
    applyOnce(
        exchange,
        scope(exchange),
        (owner, request, operation) -> {
          Withdrawal withdrawal = Withdrawal.of(request.cid(), request.id()).as(operation);
          return services.pins().release(owner, List.of(withdrawal)).getFirst();
        });
  }

  private Scope scope(Exchange exchange) {
    Parameters.of(exchange);
    return Scope.of(exchange, services.owners());
  }

  private interface Change {
    Outcome apply(Owner owner, PinRequest request, @Nullable Operation operation);
  }

  /// Changes the request in the path. A retry repeats the first outcome, even if the request is
  /// gone.
  private void applyOnce(Exchange exchange, Scope scope, Change change) {
    RequestId id =
        RequestId.parse(exchange.path("id"))
            .filter(parsed -> scope.has(parsed.owner()))
            .orElseThrow(RequestsResource::notFound);
    Operation operation = IdempotencyKey.relayed(exchange, id.owner(), 0);
    Outcome outcome = operation == null ? null : services.store().outcomeOf(operation);
    if (outcome == null) {
      PinRequest request = services.store().request(id);
      if (request == null) {
        throw notFound();
      }
      IfMatch.of(exchange).require(request.version());
      outcome = change.apply(services.owners().require(request.owner()), request, operation);
    }
    answer(exchange, outcome);
  }

  private static FailureException pinnedAlready() {
    return Failure.of(409, ErrorCodes.PINNED_ALREADY, "The owner has already pinned this CID.")
        .raise();
  }

  private static FailureException notFound() {
    return Failure.of(404, ErrorCodes.REQUEST_NOT_FOUND, "Pin request not found.").raise();
  }

  private void answer(Exchange exchange, Outcome outcome) {
    PinRequest request = Objects.requireNonNull(outcome.orThrow().request());
    exchange.json(
        Json.document(json ->
            new PinJson(services.store(), services.peers(), services.owners())
                .request(request, json)));
  }
}
