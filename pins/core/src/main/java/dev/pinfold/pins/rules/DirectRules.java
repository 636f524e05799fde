package dev.pinfold.pins.rules;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinType;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The rules for direct requests that share a pin with recursive ones.
///
/// The size of such a pin is that of the whole DAG, so it also records the [size of the root
/// block][Charges#rootSize]. When the last recursive request leaves, the pin is *narrowed*: its
/// peers convert their pins and measure them again. The record stays until all of them have done
/// so.
public final class DirectRules {

  /// The metadata keys with which a retention names its successor. A marker names one that does not
  /// exist, so an earlier release removes it after a downgrade.
  public static final String SUCCESSOR_CID = "pinfold.replaced-by";

  public static final String SUCCESSOR_REQUEST = "pinfold.replaced-by-request";

  /// The [root size][Charges#rootSize] of a pin that needs none.
  private static final long NONE = -1;

  private DirectRules() {}

  /// Returns whether the peers of a direct pin may still have it pinned recursively.
  public static boolean isNarrowing(Pin pin) {
    return Charges.rootSize(pin) >= 0 && pin.mode() == PinMode.DIRECT;
  }

  /// Returns whether a recursive pin has direct requests whose size is unknown.
  public static boolean lacksBlockSize(Pin pin) {
    return needsRoot(pin) && Charges.rootSize(pin) <= 0;
  }

  /// Returns whether the peers of a recursive pin should pin its root block first, for direct
  /// requests.
  public static boolean needsRoot(Pin pin) {
    return pin.mode() == PinMode.RECURSIVE && hasDirect(pin);
  }

  /// Returns whether an earlier release may have left the size of the whole DAG on a direct pin.
  public static boolean mayHaveBeenRecursive(Pin pin, Supplier<List<PinEvent>> history) {
    return pin.mode() == PinMode.DIRECT
        && hasDirect(pin)
        && !isNarrowing(pin)
        && (pin.size() > RequestId.BLOCK_BYTES_MAX
            || history.get().stream()
                .map(PinEvent::kind)
                .anyMatch(kind -> kind == PinEvent.Kind.RELEASED || kind == PinEvent.Kind.EXPIRED));
  }

  /// Returns whether a direct pin may have been narrowed because a request failed on its quota.
  public static boolean mayHaveExceededQuota(Pin pin) {
    return pin.mode() == PinMode.DIRECT
        && hasDirect(pin)
        && pin.requests().kinds().stream().anyMatch(RequestRef::isRejected);
  }

  static boolean hasDirect(Pin pin) {
    if (!Charges.isSingleBlock(pin) && pin.spec().type() == PinType.DATA) {
      for (RequestRef request : pin.requests().kinds()) {
        if (request.mode() == PinMode.DIRECT && request.isActive()) {
          return true;
        }
      }
    }
    return false;
  }

  /// Adds to a command's change what follows from it for the direct requests.
  static Change complete(Change change, Instant now, long version) {
    Pin before = change.before();
    Pin after = change.after();
    if (before == null || after == null || !change.changesPin()) {
      return change;
    }
    if (!hasDirect(after)) {
      return recording(change, after, NONE);
    }
    if (after.mode() == PinMode.RECURSIVE) {
      if (after.size() > 0 && Charges.expected(after, PinMode.DIRECT) > after.size()) {
        // One peer has measured the block, and the holders' size of the whole DAG refutes it.
        return recording(change, after, 0);
      }
      long bytes = Charges.expected(before, PinMode.DIRECT);
      boolean needed = Charges.rootSize(after) < 0 && (bytes > 0 || after.size() > 0);
      return needed ? recording(change, after, bytes) : change;
    }
    if (before.mode() == PinMode.RECURSIVE) {
      return narrow(change, after, now, version);
    }
    // A peer that is still to unpin can be assigned the pin again.
    boolean narrowed =
        after.size() > 0
            && after.placements().values().stream()
                .map(Placement::status)
                .allMatch(PlacementStatus::isSettled);
    return narrowed ? recording(change, after, NONE) : change;
  }

  /// Assigns a pin to its peers again, and forgets its size.
  static Change narrow(Change change, Pin pin, Instant now, long version) {
    List<PinEvent> events = new ArrayList<>(change.events());
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    for (Map.Entry<String, Placement> entry : placements.entrySet()) {
      if (entry.getValue().status().intent() == PinIntent.HELD
          && entry.getValue().epoch() != version) {
        entry.setValue(Placement.assigned(PlacementStatus.QUEUED, version, now));
        events.add(PinEvent.on(entry.getKey(), PinEvent.Kind.ASSIGNED, "", now));
      }
    }
    Pin after =
        pin.withSize(0).with(placements, PlacementRules.status(pin, placements), now, version);
    return recording(
        change.with(after, change.put(), change.removed(), events),
        after,
        Math.max(0, Charges.rootSize(pin)));
  }

  /// Records the size of the root block of a recursive pin; 0 schedules its measurement.
  static Change measured(Pin pin, long bytes, Instant now, long version) {
    return recording(
        PinRules.unchanged(pin), pin.with(pin.placements(), pin.status(), now, version), bytes);
  }

  /// Records the size of the root block from the report of a peer that has pinned it first.
  static Change measured(Change change, Command.Acknowledge report, Instant now, long version) {
    Pin pin = change.after();
    long bytes = report.findings().rootBytes();
    return bytes > 0
            && pin != null
            && change.outcome() instanceof Outcome.Done
            && lacksBlockSize(pin)
            && (pin.size() == 0 || bytes <= pin.size())
        ? recording(change, pin.with(pin.placements(), pin.status(), now, version), bytes)
        : change;
  }

  private static Change recording(Change change, Pin pin, long bytes) {
    return Charges.rootSize(pin) == bytes ? change : change.with(withRootSize(pin, bytes, true));
  }

  private static Pin withRootSize(Pin pin, long bytes, boolean asField) {
    RequestId old = Charges.blockSize(pin);
    Requests refs = old == null ? pin.requests() : pin.requests().without(old);
    boolean internal = bytes == 0 || (bytes > 0 && !asField);
    return pin.withRequests(
            internal ? refs.with(MarkerRequests.ref(MarkerRequests.blockSize(pin, bytes))) : refs)
        .withRootSize(internal ? 0 : Math.clamp(bytes, 0, RequestId.BLOCK_BYTES_MAX));
  }

  /// Returns a pin with its root size in the form to store.
  ///
  /// @param upgraded false while servers of release 1.0.0 use the store, which know only the
  ///   internal request
  static Pin stored(Pin pin, boolean upgraded) {
    long bytes = Charges.rootSize(pin);
    return bytes > 0 && upgraded != pin.rootSize() > 0 ? withRootSize(pin, bytes, upgraded) : pin;
  }
}
