package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The effect of a command on a pin. A store writes it atomically.
///
/// @param before the previous pin, or null if it did not exist
/// @param after the new pin; null if it is removed, and the same object as `before` if unchanged
/// @param put the created or updated requests, excluding those of which only the status changes
/// @param removed the removed requests
/// @param outcome the result to return after the write
public record Change(
    @Nullable Pin before,
    @Nullable Pin after,
    List<PinRequest> put,
    List<PinRequest> removed,
    List<PinEvent> events,
    Outcome outcome) {

  static Change nothing(@Nullable Pin pin, Outcome outcome) {
    return new Change(pin, pin, List.of(), List.of(), List.of(), outcome);
  }

  /// True if the pin changes.
  @SuppressWarnings("ReferenceEquality") // The rules give back the very pin if nothing changes.
  public boolean changesPin() {
    return before != after;
  }

  /// True if there is nothing to write.
  public boolean isEmpty() {
    return !changesPin() && put.isEmpty() && removed.isEmpty() && events.isEmpty();
  }
}
