package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command.Acknowledge;
import dev.pinfold.pins.Command.Observation;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rules for the size of a pin. A peer's report can set an unknown size. Only a *verdict*,
/// which the server derives from the reports of all peers, can change a known size.
///
/// The set of commands is closed, so a verdict is an acknowledgement with an empty peer ID, which
/// no agent can have. Its epoch is the version of the pin that it applies to.
public final class SizeRules {

  /// The largest size that is stored, 1 PiB. One report therefore cannot overflow a usage counter.
  public static final long BYTES_MAX = 1L << 50;

  private static final String SERVER = "";

  private SizeRules() {}

  /// Returns whether a report has a plausible size of the complete content.
  public static boolean isMeasurement(Acknowledge report) {
    return report.observation() == Observation.PINNED
        && report.size() > 0
        && report.size() <= BYTES_MAX;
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

  static boolean isVerdict(Acknowledge command) {
    return command.peer().equals(SERVER);
  }

  /// Applies a verdict, unless the pin has changed since the server read it.
  static Pin judged(Pin pin, Acknowledge verdict, Instant now, long version) {
    if (verdict.epoch() != pin.version()) {
      return pin;
    }
    return verdict.size() > 0
        ? sized(pin, verdict.size(), now, version)
        : pin.with(pin.placements(), PinStatus.FAILED, now, version);
  }

  /// Stores the size of a report if the pin has none.
  static Pin measured(Pin pin, Acknowledge report, Instant now, long version) {
    return pin.size() == 0 && isMeasurement(report) ? sized(pin, report.size(), now, version) : pin;
  }

  /// Content with a size is admitted, so the peers that stopped at a quota fetch it again.
  private static Pin sized(Pin pin, long bytes, Instant now, long version) {
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    placements.replaceAll(
        (_, placement) ->
            OverQuota.hasFailed(placement)
                ? Placement.assigned(PlacementStatus.QUEUED, version, now)
                : placement);
    return pin.withSize(bytes)
        .with(placements, PlacementRules.status(pin, placements), now, version);
  }
}
