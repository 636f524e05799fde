package dev.pinfold.http.admin.support;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.RequestSearch;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The data that a caller may access: all owners' for an operator, and only its own for an owner.
///
/// @param only the calling owner; null for an operator
public record Scope(Owners owners, @Nullable Owner only) {

  public static Scope of(Exchange exchange, Owners owners) {
    Principal caller = exchange.principal();
    return new Scope(owners, caller.confined() ? owners.require(caller.owner()) : null);
  }

  /// Returns the named owner. An owner cannot learn which other names exist.
  public Owner owner(String name) {
    if (only != null && !only.name().equals(name)) {
      throw refusal("another owner's data");
    }
    return owners.require(name);
  }

  /// Returns an owner's number for a query. `*` selects all owners that the caller may access.
  public int number(String name) {
    if (!name.equals("*")) {
      return owner(name).number();
    }
    return only == null ? RequestSearch.EVERYBODY : only.number();
  }

  public boolean has(int owner) {
    return only == null || only.number() == owner;
  }

  /// Rejects the request unless the caller is an operator.
  public void requireOperator(String what) {
    if (only != null) {
      throw refusal(what);
    }
  }

  private static FailureException refusal(String what) {
    return Failure.of(
            403, ErrorCodes.NOT_FOR_OWNERS, "This request is not allowed with an owner's token.")
        .with("asked", what)
        .raise();
  }

  /// Returns a pin with only the caller's requests.
  ///
  /// @throws FailureException 404 if the caller has no request on it
  public Pin view(Cid cid, @Nullable Pin pin) {
    if (pin != null && only == null) {
      return pin;
    }
    List<RequestRef> hers = requests(pin);
    if (pin == null || hers.isEmpty()) {
      throw notPinned(cid);
    }
    return pin.restrictedTo(
        hers, PinSpec.DEFAULT, Instant.ofEpochMilli(hers.getFirst().id().millis()));
  }

  /// Returns the caller's events of a pin, and the peers' events since its oldest current request.
  public List<PinEvent> view(List<PinEvent> events, @Nullable Pin pin) {
    Instant since = only == null ? Instant.MIN : firstRequested(events, pin);
    return events.stream()
        .filter(event -> event.owner() == 0 ? !event.at().isBefore(since) : has(event.owner()))
        .toList();
  }

  /// The time in an ID can be slightly later than the events of the request's creation.
  private Instant firstRequested(List<PinEvent> events, @Nullable Pin pin) {
    List<RequestRef> own = requests(pin);
    if (own.isEmpty()) {
      return Instant.MAX;
    }
    Instant created = Instant.ofEpochMilli(own.getFirst().id().millis());
    return events.stream()
        .filter(event ->
            event.kind() == PinEvent.Kind.REQUESTED
                && own.getFirst().id().equals(EventDetails.of(event).request()))
        .map(PinEvent::at)
        .filter(created::isAfter)
        .findFirst()
        .orElse(created);
  }

  /// Returns the caller's requests on a pin.
  public List<RequestRef> requests(@Nullable Pin pin) {
    if (pin == null) {
      return List.of();
    }
    return only == null ? pin.requests() : pin.requests().ofOwner(only.number());
  }

  public static RuntimeException notPinned(Cid cid) {
    return Failure.of(404, ErrorCodes.NOT_PINNED, "The CID is not pinned.")
        .with("cid", cid.toString())
        .raise();
  }
}
