package dev.pinfold.pins;

import dev.pinfold.model.RequestId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The parts of [PinEvent#details]. The released record has no components for a request and an
/// actor, so an event that names them has the details `TEXT \t REQUEST \t ACTOR`.
///
/// @param text the description; for a removal, the ID of the request, which is then not repeated
/// @param request the request that the event created, changed or removed
/// @param actor the [name][dev.pinfold.base.access.Actor#name] of the actor that caused the event
public record EventDetails(String text, @Nullable RequestId request, @Nullable String actor) {

  public static EventDetails of(PinEvent event) {
    // The details of the other kinds can be a peer's error, with any characters.
    String[] parts =
        hasActor(event.kind()) ? event.details().split("\t", 3) : new String[] {event.details()};
    boolean attributed = parts.length == 3;
    String text = attributed ? parts[0] : event.details();
    String request = isRemoval(event.kind()) ? text : attributed ? parts[1] : "";
    return new EventDetails(
        text, RequestId.parse(request).orElse(null), attributed ? parts[2] : null);
  }

  /// Returns whether events of a kind store their actor. Peers and the clock cause the others.
  public static boolean hasActor(PinEvent.Kind kind) {
    return switch (kind) {
      case REQUESTED, CHANGED, RELEASED, RECOVERED -> true;
      case EXPIRED, ASSIGNED, PINNED, FAILED, UNASSIGNED, UNPINNED, DRIFTED -> false;
    };
  }

  /// Returns whether the text of an event of this kind is the ID of its request.
  public static boolean isRemoval(PinEvent.Kind kind) {
    return kind == PinEvent.Kind.RELEASED || kind == PinEvent.Kind.EXPIRED;
  }

  /// Returns the details of an event of the given kind.
  public String encode(PinEvent.Kind kind) {
    return actor == null
        ? text
        : text + "\t" + (isRemoval(kind) ? "" : Objects.toString(request, "")) + "\t" + actor;
  }
}
