package dev.pinfold.pins.state;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// A change of a pin with many requests, without the requests that it left alone.
///
/// @param base the version of the pin before the change
/// @param changed the pin after the change, which lists only new, edited and leading requests
record PinDelta(long base, PinImage changed, List<RequestId> removed) {

  /// Returns the whole pin after the change.
  ///
  /// @throws ProblemException `backup_damaged` if `before` is not the version that was changed
  PinImage applyTo(PinImage before) {
    if (before.version() != base) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.BACKUP_DAMAGED,
              "the backup is damaged: a change of the pin " + changed.cid() + " is missing"));
    }
    Map<RequestId, RequestRef> refs = new TreeMap<>();
    Map<RequestId, PinRequest> requests = new HashMap<>();
    for (PinImage image : List.of(before, changed)) {
      Objects.requireNonNull(image.pin()).requests().forEach(ref -> refs.put(ref.id(), ref));
      image.requests().forEach(request -> requests.put(request.id(), request));
    }
    removed.forEach(refs::remove);
    Pin partial = Objects.requireNonNull(changed.pin());
    Pin pin = partial.withRequests(List.copyOf(refs.values()), partial.spec(), partial.created());
    return new PinImage(
        pin.cid(),
        pin,
        pin.requests().stream()
            .map(ref -> Objects.requireNonNull(requests.get(ref.id())).with(pin.statusOf(ref)))
            .toList(),
        changed.events(),
        changed.version());
  }
}
