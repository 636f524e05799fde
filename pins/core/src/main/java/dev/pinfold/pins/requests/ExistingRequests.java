package dev.pinfold.pins.requests;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementNotes;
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
  /// keeps all the content of a new keyed one for at least as long, in its class and on as many
  /// peers. Returns false if the owner has a keyed request, which the store finds itself.
  public static boolean cover(PinStore store, int owner, @Nullable Pin pin, PinSpec wanted) {
    if (pin == null || wanted.type() != PinType.DATA || pin.requests().keyed(owner) != null) {
      return false;
    }
    String storageClass = PlacementNotes.namedClass(wanted);
    Instant end = Objects.requireNonNullElse(wanted.expireAt(), Instant.MAX);
    return pin.requests().ofOwner(owner).stream()
        .filter(RequestRef::isActive)
        .filter(ref -> ref.mode() == PinMode.RECURSIVE || wanted.mode() == PinMode.DIRECT)
        .filter(ref -> storageClass.isEmpty() || storageClass.equals(ref.className()))
        .filter(ref ->
            satisfies(ref.replicationMin(), wanted.replicationMin())
                && satisfies(ref.replicationMax(), wanted.replicationMax()))
        .flatMap(ref -> Stream.ofNullable(store.request(ref.id())))
        .map(request -> Objects.requireNonNullElse(request.spec().expireAt(), Instant.MAX))
        .anyMatch(until -> !until.isBefore(end));
  }

  /// A factor of -1 asks for all peers, and 0 leaves the choice to the server.
  private static boolean satisfies(int stored, int wanted) {
    return wanted == 0 || stored < 0 || (wanted > 0 && stored >= wanted);
  }
}
