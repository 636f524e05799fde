package dev.pinfold.pins.requests;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recognizes the pins that an owner already has, whichever API has created them.
public final class ExistingRequests {

  private ExistingRequests() {}

  /// Returns whether a request that is not keyed, such as one of the Pinning Service API, already
  /// keeps all the content of a new keyed one for at least as long. Returns false if the owner has
  /// a keyed request, which the store finds itself.
  public static boolean cover(PinStore store, int owner, @Nullable Pin pin, PinSpec wanted) {
    if (pin == null || wanted.type() != PinType.DATA || pin.requests().keyed(owner) != null) {
      return false;
    }
    Instant end = Objects.requireNonNullElse(wanted.expireAt(), Instant.MAX);
    return pin.requests().ofOwner(owner).stream()
        .filter(RequestRef::isActive)
        .filter(ref -> ref.mode() == PinMode.RECURSIVE || wanted.mode() == PinMode.DIRECT)
        .flatMap(ref -> Stream.ofNullable(store.request(ref.id())))
        .map(request -> Objects.requireNonNullElse(request.spec().expireAt(), Instant.MAX))
        .anyMatch(until -> !until.isBefore(end));
  }
}
