package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;

/// The failure of a pin whose content exceeds the byte quota of all its owners. It is recognized by
/// the start of its error, so stores, exports and older versions treat it as any other failure.
public final class OverQuota {

  /// The start of the error. It is part of the agent protocol.
  private static final String PREFIX = "byte quota exceeded";

  private OverQuota() {}

  /// Returns the error for content of at least this size. All owners of the pin can read it, so it
  /// names no owner and no quota.
  public static String error(long bytes) {
    return PREFIX
        + ": the content has at least "
        + bytes
        + " bytes, which is more than the remaining quota; remove pins or raise the quota, then"
        + " pin it again";
  }

  /// Returns whether an acknowledgement reports this failure.
  public static boolean isReported(Command.Acknowledge acknowledge) {
    return acknowledge.observation() == Command.Observation.FAILED
        && acknowledge.error().startsWith(PREFIX);
  }

  /// Returns whether a placement has failed for this reason and is not retried.
  public static boolean hasFailed(Placement placement) {
    return placement.status() == PlacementStatus.FAILED
        && placement.due() == null
        && placement.error().startsWith(PREFIX);
  }

  /// Returns whether the pin as a whole has failed for this reason.
  public static boolean hasFailed(Pin pin) {
    return pin.status() == PinStatus.FAILED
        && pin.placements().values().stream().anyMatch(OverQuota::hasFailed);
  }
}
