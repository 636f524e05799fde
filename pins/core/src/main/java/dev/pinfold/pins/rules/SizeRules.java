package dev.pinfold.pins.rules;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command.Acknowledge;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.PinEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The rules for the size of a pin. A peer's report can set an unknown size. Only a *verdict*,
/// which the server derives from the reports of all peers, can change a known size.
///
/// The set of commands is closed, so a verdict is an acknowledgement with an empty peer ID, which
/// no agent can have. Its observation selects the kind of verdict, and its epoch is the version of
/// the pin that it applies to, or 0 for any.
public final class SizeRules {

  /// The largest size that is stored, 1 PiB. One report therefore cannot overflow a usage counter.
  public static final long BYTES_MAX = 1L << 50;

  private static final String SERVER = "";

  /// The progress of a placement whose peer has the content, while a quota is undecided.
  public static final String AWAITING_SIZE = "waiting for the size of the content to be confirmed";

  private SizeRules() {}

  /// Returns whether a report has a plausible size of the complete content.
  public static boolean isMeasurement(Acknowledge report) {
    return report.observation() == Observation.PINNED
        && report.size() > 0
        && report.size() <= BYTES_MAX;
  }

  /// Returns whether a peer's report of a complete pin was held back.
  public static boolean awaitsSize(Placement placement) {
    return placement.status() == PlacementStatus.PINNING && placement.error().equals(AWAITING_SIZE);
  }

  /// Returns the verdict that sets the size of a pin.
  public static Acknowledge resize(Pin pin, long bytes) {
    return new Acknowledge(pin.cid(), SERVER, pin.version(), Observation.PINNING, "", bytes);
  }

  /// Returns the verdict that fails a pin after a single report of an exceeded quota. The other
  /// placements stay queued, so their peers can still refute the report.
  public static Acknowledge failOverQuota(Pin pin) {
    return resize(pin, 0);
  }

  /// Returns the verdict that stores the size of the DAG or of its root block, if that is unknown.
  public static Acknowledge measure(Cid cid, PinMode mode, long bytes) {
    return new Acknowledge(cid, SERVER, 0, Observation.PINNED, mode.name(), bytes);
  }

  /// Returns the verdict that [rejects][RequestRef#rejected] requests whose owners cannot add this
  /// many bytes. Once the pin has a size or is pinned, it affects only unchecked requests.
  public static Acknowledge reject(
      Cid cid, List<RequestRef> requests, long bytes, Allocator allocator) {
    return new Acknowledge(cid, SERVER, 0, Observation.FAILED, ids(requests), bytes, allocator);
  }

  /// Returns the verdict that admits [unchecked][RequestRef#unchecked] requests. It has no effect
  /// on a request whose size has grown since `checked` was read.
  ///
  /// @param requests at least one, all of the same mode
  public static Acknowledge admit(Pin checked, List<RequestRef> requests, Allocator allocator) {
    long bytes = Charges.expected(checked, requests.getFirst().mode());
    return new Acknowledge(
        checked.cid(), SERVER, 0, Observation.UNPINNED, ids(requests), bytes, allocator);
  }

  private static String ids(List<RequestRef> requests) {
    return requests.stream().map(ref -> ref.id().toString()).collect(Collectors.joining(" "));
  }

  private static Predicate<RequestRef> listedIn(Acknowledge verdict) {
    Set<String> ids = Set.of(verdict.error().split(" ", -1));
    return ref -> ids.contains(ref.id().toString());
  }

  /// Returns the verdict that [narrows][DirectRules] a direct pin.
  public static Acknowledge narrow(Cid cid) {
    return new Acknowledge(cid, SERVER, 0, Observation.UNPINNING, "", 0);
  }

  static boolean isVerdict(Acknowledge command) {
    return command.peer().equals(SERVER);
  }

  /// Applies a verdict, unless the pin has changed since the server read it.
  static Change judged(Pin pin, Acknowledge verdict, Instant now, long version) {
    Change none = PinRules.unchanged(pin);
    if (pin.isReleased() || (verdict.epoch() != 0 && verdict.epoch() != pin.version())) {
      return none;
    }
    return switch (verdict.observation()) {
      case PINNING ->
          PinRules.changed(
              pin,
              verdict.size() > 0
                  ? sized(pin, verdict.size(), now, version)
                  : pin.with(pin.placements(), PinStatus.FAILED, now, version),
              List.of());
      case PINNED ->
          storeUnknown(pin, PinMode.valueOf(verdict.error()), verdict.size(), now, version);
      case FAILED -> rejectListed(pin, verdict, now, version);
      case UNPINNING ->
          pin.mode() == PinMode.DIRECT ? DirectRules.narrow(none, pin, now, version) : none;
      case UNPINNED -> admitListed(pin, verdict, now, version);
    };
  }

  private static Change storeUnknown(Pin pin, PinMode mode, long bytes, Instant now, long version) {
    if (mode == PinMode.DIRECT && DirectRules.lacksBlockSize(pin)) {
      return DirectRules.measured(pin, bytes, now, version);
    }
    if (bytes == 0 || pin.size() > 0 || (mode != pin.mode() && !Charges.isSingleBlock(pin))) {
      return PinRules.unchanged(pin);
    }
    boolean held = pin.placements().values().stream().anyMatch(each -> each.status().isSettled());
    return PinRules.changed(
        pin,
        sized(pin, bytes, now, version),
        held
            ? List.of()
            : List.of(PinEvent.on(SERVER, PinEvent.Kind.CHANGED, PinEvent.UPLOADED, now)));
  }

  private static Change admitListed(Pin pin, Acknowledge verdict, Instant now, long version) {
    Predicate<RequestRef> admitted =
        listedIn(verdict).and(ref -> Charges.expected(pin, ref.mode()) <= verdict.size());
    Requests requests =
        pin.requests().map(ref -> ref.unchecked() ? ref.withUnchecked(!admitted.test(ref)) : ref);
    return requests.equals(pin.requests())
        ? PinRules.unchanged(pin)
        : PinRules.changed(
            pin,
            pin.withRequests(requests).with(pin.placements(), pin.status(), now, version),
            List.of());
  }

  private static Change rejectListed(Pin pin, Acknowledge verdict, Instant now, long version) {
    boolean undecided = pin.size() == 0 && pin.status() != PinStatus.PINNED;
    Predicate<RequestRef> listed = listedIn(verdict);
    List<PinEvent> events = new ArrayList<>();
    Pin left =
        OverQuota.reject(
            pin,
            ref ->
                (ref.unchecked() || (undecided && pin.statusOf(ref) != PinStatus.PINNED))
                    && listed.test(ref),
            OverQuota.error(verdict.size()),
            now,
            events);
    if (events.isEmpty()) {
      return PinRules.unchanged(pin);
    }
    Pin after =
        PlacementRules.place(
            // The size of content that no request keeps is not stored.
            left.isReleased() ? left.withSize(0) : left,
            Objects.requireNonNull(verdict.allocator()),
            null,
            PlacementRules.Retry.NONE,
            now,
            version,
            events);
    return PinRules.changed(pin, after, events);
  }

  /// Stores the size of a report if the pin has none.
  static Pin measured(Pin pin, Acknowledge report, Instant now, long version) {
    return pin.size() == 0 && isMeasurement(report) ? sized(pin, report.size(), now, version) : pin;
  }

  /// Content with a size is admitted, so the peers that a quota has held back pin it again.
  private static Pin sized(Pin pin, long bytes, Instant now, long version) {
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    placements.replaceAll((_, placement) ->
        OverQuota.hasFailed(placement) || awaitsSize(placement)
            ? Placement.assigned(PlacementStatus.QUEUED, version, now)
            : NoSpace.resumed(placement, now));
    return pin.withSize(bytes)
        .with(placements, PlacementRules.status(pin, placements), now, version);
  }
}
