package dev.pinfold.http.admin.support;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.states.RequestState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The fields of a pin that a list can show with each of its requests.
///
/// @param error a failing peer's error; empty to omit it
/// @param retrying whether the pin is still queued or pinning after a failed attempt
/// @param size the size in bytes; 0 to omit it
/// @param rejected the requests that have failed on their quota, to which the error does not apply
public record PinDetails(String error, boolean retrying, long size, Set<RequestId> rejected) {

  static final PinDetails NONE = new PinDetails("", false, 0, Set.of());

  /// Reads the pins of some requests, as far as the selected fields need them.
  public static Map<Cid, PinDetails> read(
      PinStore store, List<PinRequest> requests, boolean errors, boolean sizes) {
    List<Cid> cids =
        requests.stream()
            .filter(request -> sizes || (errors && request.status() != PinStatus.PINNED))
            .map(PinRequest::cid)
            .distinct()
            .toList();
    Map<Cid, PinDetails> details = new HashMap<>();
    for (Pin pin : PinBatches.abridged(store, cids)) {
      if (pin != null) {
        boolean explained = errors && pin.status() != PinStatus.PINNED;
        details.put(
            pin.cid(),
            new PinDetails(
                explained ? failure(pin).map(Placement::error).orElse("") : "",
                errors && RequestState.isRetrying(pin),
                sizes ? pin.size() : 0,
                pin.requests().stream()
                    .filter(ref -> errors && ref.isRejected())
                    .map(RequestRef::id)
                    .collect(Collectors.toSet())));
      }
    }
    return details;
  }

  private static Optional<Placement> failure(Pin pin) {
    return pin.placements().values().stream()
        .filter(placement -> placement.status() == PlacementStatus.FAILED)
        .findFirst();
  }

  PinDetails withError(String other) {
    return new PinDetails(other, retrying, size, rejected);
  }

  PinDetails asRejected() {
    return new PinDetails(OverQuota.REJECTED, false, size, rejected);
  }
}
