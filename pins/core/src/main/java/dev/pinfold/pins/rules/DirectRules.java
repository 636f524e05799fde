package dev.pinfold.pins.rules;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rules for direct requests that share a pin with recursive ones.
///
/// The size of such a pin is that of the whole DAG, so an internal request records the [size of the
/// root block][RequestId#ofBlockSize]. When the last recursive request leaves, the pin is
/// *narrowed*: its peers convert their pins and measure them again. The record stays until all of
/// them have done so.
public final class DirectRules {

  /// The metadata keys with which a retention names its successor. A block size names one that does
  /// not exist, so an earlier release removes it after a downgrade.
  public static final String SUCCESSOR_CID = "pinfold.replaced-by";

  public static final String SUCCESSOR_REQUEST = "pinfold.replaced-by-request";

  private DirectRules() {}

  /// Returns whether the peers of a direct pin may still have it pinned recursively.
  public static boolean isNarrowing(Pin pin) {
    return Charges.blockSize(pin) != null && pin.mode() == PinMode.DIRECT;
  }

  /// Returns whether a recursive pin has direct requests whose size is unknown.
  public static boolean lacksBlockSize(Pin pin) {
    RequestId recorded = Charges.blockSize(pin);
    return pin.mode() == PinMode.RECURSIVE
        && hasDirect(pin)
        && (recorded == null || recorded.blockBytes() == 0);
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
        && pin.requests().stream().anyMatch(RequestRef::isRejected);
  }

  private static boolean hasDirect(Pin pin) {
    if (!Charges.isSingleBlock(pin) && pin.spec().type() == PinType.DATA) {
      for (RequestRef request : pin.requests()) {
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
      return recording(change, after, null);
    }
    if (after.mode() == PinMode.RECURSIVE) {
      if (after.size() > 0 && Charges.expected(after, PinMode.DIRECT) > after.size()) {
        // One peer has measured the block, and the holders' size of the whole DAG refutes it.
        return recording(change, after, id(after, 0));
      }
      long bytes = Charges.expected(before, PinMode.DIRECT);
      boolean needed = Charges.blockSize(after) == null && (bytes > 0 || after.size() > 0);
      return needed ? recording(change, after, id(after, bytes)) : change;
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
    return narrowed ? recording(change, after, null) : change;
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
    RequestId recorded = Charges.blockSize(pin);
    return recording(
        change.with(after, change.put(), change.removed(), events),
        after,
        recorded == null ? id(pin, 0) : recorded);
  }

  /// Records the size of the root block of a recursive pin; 0 schedules its measurement.
  static Change measured(Pin pin, long bytes, Instant now, long version) {
    return recording(
        PinRules.unchanged(pin),
        pin.with(pin.placements(), pin.status(), now, version),
        id(pin, bytes));
  }

  private static RequestId id(Pin pin, long bytes) {
    long tie = UUID.nameUUIDFromBytes(pin.cid().bytes()).getLeastSignificantBits();
    return RequestId.ofBlockSize(Math.min(bytes, RequestId.BLOCK_BYTES_MAX), tie);
  }

  /// Replaces the record of the block size; null removes it.
  private static Change recording(Change change, Pin pin, @Nullable RequestId next) {
    RequestId old = Charges.blockSize(pin);
    if (Objects.equals(old, next)) {
      return change;
    }
    List<RequestRef> refs = new ArrayList<>(pin.requests());
    List<PinRequest> put = new ArrayList<>(change.put());
    List<PinRequest> removed = new ArrayList<>(change.removed());
    if (old != null) {
      refs.removeLast();
      removed.add(request(old, Objects.requireNonNull(change.before())));
    }
    if (next != null) {
      refs.add(new RequestRef(next, false, PinMode.DIRECT, 1, 1));
      put.add(request(next, pin));
    }
    return change.with(
        pin.withRequests(refs, pin.spec(), pin.created()), put, removed, change.events());
  }

  private static PinRequest request(RequestId id, Pin pin) {
    PinSpec spec =
        new PinSpec.Builder()
            .name("size of the root block")
            .mode(PinMode.DIRECT)
            .replication(1, 1)
            .metadata(
                Map.of(
                    SUCCESSOR_CID,
                    pin.cid().toString(),
                    SUCCESSOR_REQUEST,
                    RequestId.of(0, id.owner(), id.uuid().getLeastSignificantBits()).toString()))
            .build();
    return new PinRequest(id, pin.cid(), false, spec, Instant.EPOCH, pin.status(), pin.version());
  }
}
