package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.assessment.Cause;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The failure of a placement for lack of disk space. It is recognized by its error, so stores and
/// older versions treat it as any other failure.
///
/// Another peer takes over at once. The placement never uses up its attempts, so it waits if there
/// is no other peer. A pin fails only if it is too large for the whole disk of each of its peers.
public final class NoSpace {
  private NoSpace() {}

  /// Returns whether an error is a daemon's own report of a full disk, which its agent passes on.
  public static boolean isFailedWrite(String error) {
    return Cause.of(error) == Cause.DISK_FULL;
  }

  public static boolean isError(String error) {
    return Cause.of(error).isLackOfSpace();
  }

  public static boolean hasFailed(Placement placement) {
    return placement.status() == PlacementStatus.FAILED && isError(placement.error());
  }

  /// Ends the retries of a pin that was never stored, if all its peers have rejected its size.
  static Pin failIfOversized(Pin pin, Instant now, long version) {
    if (pin.size() > 0
        || !pin.placements().values().stream()
            .filter(each -> each.status().intent() == PinIntent.HELD)
            .allMatch(NoSpace::isTooLarge)) {
      return pin;
    }
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    placements.replaceAll((_, old) -> isTooLarge(old) ? withDue(old, null) : old);
    return pin.with(placements, PlacementRules.status(pin, placements), now, version);
  }

  /// Resumes the retries that [#failIfOversized] has ended, once another peer has stored the pin.
  static Placement resumed(Placement placement, Instant now) {
    return isTooLarge(placement) && placement.due() == null ? withDue(placement, now) : placement;
  }

  private static Placement withDue(Placement old, @Nullable Instant due) {
    return new Placement(
        old.status(),
        old.epoch(),
        old.attempts(),
        old.error(),
        old.assigned(),
        old.observed(),
        due);
  }

  /// Returns an error without the sizes of the peer's disk, which are of no use to an owner.
  public static String summary(String error) {
    if (!isError(error)) {
      return error;
    }
    return isTemporary(error) ? Cause.NO_SPACE_PREFIX : Cause.TOO_LARGE_PREFIX;
  }

  /// Returns whether freeing space could remedy an error.
  public static boolean isTemporary(String error) {
    return isError(error) && Cause.of(error) != Cause.TOO_LARGE;
  }

  private static boolean isTooLarge(Placement placement) {
    return hasFailed(placement) && Cause.of(placement.error()) == Cause.TOO_LARGE;
  }
}
