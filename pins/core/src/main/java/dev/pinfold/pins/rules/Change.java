package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import java.util.List;
import java.util.Objects;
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

  Change with(Pin next) {
    return with(next, put, removed, events);
  }

  /// Returns this change with another result. The outcome of a release keeps the previous pin.
  Change with(
      Pin next, List<PinRequest> nextPut, List<PinRequest> nextRemoved, List<PinEvent> nextEvents) {
    Outcome nextOutcome = outcome;
    if (outcome instanceof Outcome.Done(Pin pin, PinRequest request, _)
        && Objects.equals(pin, after)) {
      nextOutcome =
          new Outcome.Done(
              next, request == null ? null : request.with(next.statusOf(request.id())), false);
    }
    return new Change(
        before,
        PinRules.unlessGone(next),
        nextPut.stream().map(request -> request.with(next.statusOf(request.id()))).toList(),
        nextRemoved,
        nextEvents,
        nextOutcome);
  }

  Change withEvents(List<PinEvent> stored) {
    return new Change(before, after, put, removed, stored, outcome);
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
