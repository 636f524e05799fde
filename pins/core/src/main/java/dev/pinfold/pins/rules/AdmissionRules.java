package dev.pinfold.pins.rules;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PinType;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import org.jspecify.annotations.Nullable;

/// Marks as [unchecked][RequestRef#unchecked] the requests that would otherwise become `pinned`
/// before their size is checked against a byte quota. A [verdict][SizeRules] admits or rejects
/// them.
///
/// A pin with such requests also has a [marker][RequestId#ofQuotaCheck], by which every server
/// finds it.
public final class AdmissionRules {

  private AdmissionRules() {}

  /// Returns whether any request of a pin awaits the check of its size.
  public static boolean hasUnchecked(Pin pin) {
    return hasUnchecked(pin.requests());
  }

  private static boolean hasUnchecked(Requests requests) {
    for (RequestRef request : requests.kinds()) {
      if (request.unchecked()) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether the peers of a pin report the size that a request of this mode counts.
  public static boolean isMeasured(Pin pin, PinMode mode) {
    return Charges.isMeasurable(pin.cid())
        && !pin.isSharded()
        && (mode == pin.mode() || pin.spec().type() == PinType.DATA);
  }

  /// Returns whether the size for a request of this mode is unknown, and differs from the size that
  /// is checked at the end of a fetch. That is the case for the root block of a recursive pin.
  public static boolean isMeasuredSeparately(Pin pin, PinMode mode) {
    return (mode != pin.mode() || DirectRules.isNarrowing(pin)) && Charges.expected(pin, mode) == 0;
  }

  /// Returns the requests of the pin that a command has produced, with their marks and the marker.
  static Requests mark(Change change, Pin after, Command command) {
    Pin before = change.before();
    if (before == null) {
      return after.requests();
    }
    Requests requests =
        switch (command) {
          case Command.Want want -> requested(before, after, change.put().getFirst().id(), want);
          case Command.Acknowledge report -> reported(before, after, report.allocator());
          default -> after.requests();
        };
    boolean needed = hasUnchecked(requests);
    if (needed == hasUnchecked(before)) {
      return requests;
    }
    RequestId marker = MarkerRequests.quotaCheck(after);
    return needed ? requests.with(MarkerRequests.ref(marker)) : requests.without(marker);
  }

  /// A request takes the mark of its owner's earlier request of the same mode, which may be the one
  /// that it changes or retains.
  private static Requests requested(Pin before, Pin after, RequestId id, Command.Want want) {
    RequestRef request = after.requests().find(id);
    boolean limited = want.allocator().limitedOwners().contains(id.payer());
    if (request == null || !(limited || hasUnchecked(before))) {
      return after.requests();
    }
    boolean unchecked =
        before.requests().ofPayer(id.payer()).stream()
            .filter(own -> own.isActive() && own.mode() == request.mode())
            .filter(own -> own.unchecked() || !own.id().isRetention())
            .map(own -> own.unchecked() && !isPinned(before, request))
            .reduce(Boolean::logicalOr)
            .orElseGet(() -> limited && escapesCheck(before, after, request));
    return after.requests().with(request.withUnchecked(unchecked));
  }

  /// A report marks the requests that were accepted before the quota was set or the pin was
  /// widened, and those whose peer could not measure the content.
  private static Requests reported(Pin before, Pin after, @Nullable Allocator allocator) {
    Requests requests = after.requests();
    if (allocator != null) {
      for (int owner : allocator.limitedOwners()) {
        for (RequestRef request : after.requests().ofOwner(owner)) {
          if (request.isActive() && escapesCheck(before, after, request)) {
            requests = requests.with(request.withUnchecked(true));
          }
        }
      }
    }
    return requests;
  }

  private static boolean escapesCheck(Pin before, Pin after, RequestRef request) {
    PinMode mode = request.mode();
    if (Charges.expected(before, mode) > 0
        || !isMeasured(after, mode)
        || isPinned(before, request)) {
      return false;
    }
    return (mode == PinMode.DIRECT && isMeasuredSeparately(before, mode))
        || (after.size() == 0
            && after.placements().values().stream().anyMatch(each -> each.status().isSettled()));
  }

  /// Returns whether a request was already `pinned` in its current mode.
  private static boolean isPinned(Pin before, RequestRef request) {
    RequestRef old = before.requests().find(request.id());
    return old != null
        && !old.unchecked()
        && old.mode() == request.mode()
        && before.statusOf(old) == PinStatus.PINNED;
  }
}
