package dev.pinfold.pins.rules;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestRef;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// [Detaches][RequestRef#detached] the requests that have failed without any content, before the
/// attempts of another owner start. Those attempts would otherwise pin and bill them.
final class FailedRequests {

  private FailedRequests() {}

  /// @param retrying selects the owners whose attempts start
  static Pin detach(Pin pin, IntPredicate retrying) {
    Predicate<RequestRef> empty =
        request ->
            request.isActive()
                && !request.id().isRetention()
                && pin.statusOf(request) == PinStatus.FAILED
                && Charges.expected(pin, request.mode()) == 0
                && pin.placementsFor(request.mode()).values().stream()
                    .noneMatch(placement -> placement.status().isSettled());
    if (pin.requests().kinds().stream().noneMatch(empty)
        || pin.isSharded()
        || OverQuota.hasFailed(pin)) {
      return pin;
    }
    return pin.withRequests(
        pin.requests()
            .map(
                each -> empty.test(each) && !retrying.test(each.owner()) ? each.detached() : each));
  }
}
