package dev.pinfold.pins.service;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.work.OriginPolicy;
import dev.pinfold.pins.work.WorkGroup;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/// A work item for one peer, combined from all requests on the pin.
///
/// @param owner the number of the owner whose request has the highest priority, unless that request
///   needs only the root of a DAG that is still to be measured; -1 for an unpin
/// @param priority the highest priority of all requests
/// @param origins the allowed origins of all requests, followed by the addresses of peers that have
///   the pin
public record Assignment(
    Pin pin, Placement placement, int owner, Priority priority, List<String> origins) {
  /// Each request costs a read, so only this many of the newest count besides the leading one.
  private static final int REQUESTS_MAX = 256;

  /// Number of replicas whose addresses are added to the origins.
  private static final int HOLDERS_MAX = 3;

  static Assignment of(
      Pin pin,
      String peer,
      PinStore store,
      Peers peers,
      OriginPolicy policy,
      Consumer<String> named) {
    Placement placement = Objects.requireNonNull(pin.placements().get(peer));
    WorkGroup group = WorkGroup.of(pin, placement);
    if (placement.status().intent() == PinIntent.RELEASED) {
      return new Assignment(pin, placement, group.owner(), group.priority(), List.of());
    }
    Set<String> origins = new LinkedHashSet<>();
    ObjIntConsumer<PinSpec> add =
        (spec, owner) -> {
          for (String origin : spec.origins()) {
            switch (policy.decide(owner, origin)) {
              case DIAL -> origins.add(origin);
              case RESOLVE -> named.accept(origin);
              case SKIP -> {}
            }
          }
        };
    // Newest first, because origins go out of date and the list may be truncated.
    List<RequestRef> newest = pin.requests().reversed();
    for (RequestRef ref : newest.subList(0, Math.min(newest.size(), REQUESTS_MAX))) {
      PinRequest request =
          ref.id().equals(pin.lead()) || !ref.isActive() ? null : store.request(ref.id());
      if (request != null) {
        add.accept(request.spec(), ref.id().payer());
        if (request.spec().priority().compareTo(group.priority()) < 0) {
          group = WorkGroup.of(ref.owner(), request.spec().priority(), placement);
        }
      }
    }
    if (pin.lead() != null) {
      add.accept(pin.spec(), pin.lead().payer());
    }
    pin.placements().entrySet().stream()
        .filter(other -> other.getValue().status() == PlacementStatus.PINNED)
        .map(other -> peers.find(other.getKey()))
        .filter(Objects::nonNull)
        .limit(HOLDERS_MAX)
        .forEach(holder -> origins.addAll(holder.ipfsAddresses()));
    return new Assignment(
        pin, placement, fetchingOwner(pin, group.owner()), group.priority(), List.copyOf(origins));
  }

  /// An agent counts a fetch of unknown size against the quota of the item's owner. That must be an
  /// owner who has requested the whole DAG, and not only its root block.
  private static int fetchingOwner(Pin pin, int preferred) {
    if (pin.size() > 0 || Charges.covers(pin, preferred, pin.mode())) {
      return preferred;
    }
    return pin.requests().kinds().stream()
        .filter(ref -> ref.isActive() && ref.mode() == pin.mode())
        .map(RequestRef::owner)
        .findFirst()
        .orElse(preferred);
  }

  WorkGroup group() {
    return WorkGroup.of(owner, priority, placement);
  }
}
