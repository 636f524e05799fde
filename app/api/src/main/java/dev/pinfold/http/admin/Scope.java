package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.Failure;
import dev.pinfold.http.FailureException;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.RequestSearch;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Whose things a caller has: an operator has everybody's, an owner her own.
///
/// @param only the owner who asks; null for an operator
record Scope(Owners owners, @Nullable Owner only) {

  static Scope of(Exchange exchange, Owners owners) {
    Principal caller = exchange.principal();
    return new Scope(owners, caller.confined() ? owners.require(caller.owner()) : null);
  }

  /// The owner of a name. An owner is not told which other names there are.
  Owner owner(String name) {
    if (only != null && !only.name().equals(name)) {
      throw refusal("what others have");
    }
    return owners.require(name);
  }

  /// The number of an owner for a query; `*` stands for all that the caller has.
  int number(String name) {
    if (!name.equals("*")) {
      return owner(name).number();
    }
    return only == null ? RequestSearch.EVERYBODY : only.number();
  }

  boolean has(int owner) {
    return only == null || only.number() == owner;
  }

  /// Refuses an owner what is an operator's to say.
  void requireOperator(String what) {
    if (only != null) {
      throw refusal(what);
    }
  }

  private static FailureException refusal(String what) {
    return Failure.of(403, "not_for_owners", "An owner may not ask for this.")
        .with("asked", what)
        .raise();
  }

  /// A pin as if it had no requests but the caller's.
  ///
  /// @throws FailureException 404 if nothing of it is left
  Pin view(Cid cid, @Nullable Pin pin) {
    if (pin != null && only == null) {
      return pin;
    }
    List<RequestRef> hers = requests(pin);
    if (pin == null || hers.isEmpty()) {
      throw PinsResource.notPinned(cid);
    }
    return pin.withRequests(
        hers, PinSpec.DEFAULT, Instant.ofEpochMilli(hers.getFirst().id().millis()));
  }

  /// The caller's events of a pin, and those of peers while she has a request on it.
  List<PinEvent> view(List<PinEvent> events, Supplier<@Nullable Pin> pin) {
    boolean withPeers = only == null || !requests(pin.get()).isEmpty();
    return events.stream()
        .filter(event -> event.owner() == 0 ? withPeers : has(event.owner()))
        .toList();
  }

  private List<RequestRef> requests(@Nullable Pin pin) {
    return pin == null
        ? List.of()
        : pin.requests().stream().filter(ref -> has(ref.owner())).toList();
  }
}
