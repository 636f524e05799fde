package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import java.time.Instant;

/// A completed operation and its original outcome.
///
/// @param at when it completed
/// @param cid the pin that it changed
/// @param outcome the outcome, not marked as repeated
public record PastOperation(Operation operation, Instant at, Cid cid, Outcome.Done outcome) {

  /// Estimates the memory that the variable parts of the outcome take on the heap.
  public long heapBytes() {
    Pin pin = outcome.pin();
    PinRequest request = outcome.request();
    return (pin == null ? 0L : pin.heapBytes())
        + (request == null ? 0 : request.spec().heapBytes());
  }
}
