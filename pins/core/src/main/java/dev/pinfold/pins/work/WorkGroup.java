package dev.pinfold.pins.work;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import org.jspecify.annotations.Nullable;

/// The unit of fair queuing: the work of one peer that shares an owner and a priority. Retries form
/// groups of their own, and all unpins form one group. Repairs and moves belong to the internal
/// owner, so that they and the owners' new pins do not wait for each other.
///
/// @param owner the owner's number
public record WorkGroup(int owner, Priority priority, boolean retry) {

  static final WorkGroup UNPINS = new WorkGroup(-1, Priority.CRITICAL, false);

  /// Returns the group of a placement according to the pin's leading request.
  public static WorkGroup of(Pin pin, Placement placement) {
    RequestId lead = pin.lead();
    if (lead == null) {
      return UNPINS;
    }
    // Content without a size is still fetched within its owner's quota.
    int owner = pin.size() > 0 && isCopy(pin, placement) ? RequestId.RETENTION_OWNER : lead.owner();
    return of(owner, pin.spec().priority(), placement);
  }

  /// Returns whether a placement was assigned later than a replica that is pinned.
  public static boolean isCopy(Pin pin, Placement placement) {
    return pin.placements().values().stream()
        .anyMatch(
            other -> other.status() == PlacementStatus.PINNED && other.epoch() < placement.epoch());
  }

  /// Returns the group of a placement according to one request, or to the leading one if null.
  public static WorkGroup of(Pin pin, Placement placement, @Nullable PinRequest request) {
    return request == null
        ? of(pin, placement)
        : of(request.owner(), request.spec().priority(), placement);
  }

  public static WorkGroup of(int owner, Priority priority, Placement placement) {
    return placement.status().intent() == PinIntent.RELEASED
        ? UNPINS
        : new WorkGroup(owner, priority, placement.attempts() > 0);
  }
}
