package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All data that a store has for one CID, in a form that another store can install.
///
/// @param pin the pin, or null if it was removed
/// @param requests the pin's requests, sorted by id
/// @param events the CID's events, newest first
/// @param version the pin's version, or the version of the change that removed it
public record PinImage(
    Cid cid, @Nullable Pin pin, List<PinRequest> requests, List<PinEvent> events, long version) {

  /// More events than any store keeps of a pin.
  public static final int EVENTS_MAX = 1_000;

  public PinImage {
    requests = List.copyOf(requests);
    events = List.copyOf(events);
  }

  /// A CID whose pin was removed by the change of that version.
  public static PinImage gone(Cid cid, List<PinEvent> events, long version) {
    return new PinImage(cid, null, List.of(), events, version);
  }
}
