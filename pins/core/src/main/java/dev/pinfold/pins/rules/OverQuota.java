package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.assessment.Cause;
import dev.pinfold.pins.assessment.ReplicaState;
import dev.pinfold.pins.assessment.Replicas;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/// The failure of a pin whose content exceeds the byte quota of all its owners. It is recognized by
/// the start of its error, so stores, exports and older versions treat it as any other failure.
public final class OverQuota {

  private static final String PREFIX = Cause.OVER_QUOTA_PREFIX;

  /// The error of a stopped fetch that the server does not accept as an exceeded quota.
  public static final String OUTDATED = "the fetch stopped at a byte limit that no longer applies";

  /// The error of a [rejected][RequestRef#isRejected] request.
  public static final String REJECTED =
      PREFIX
          + ": the content is larger than the remaining quota; remove pins or raise the quota, then"
          + " pin it again";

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
        && Cause.of(acknowledge.error()) == Cause.OVER_QUOTA;
  }

  /// Returns whether a placement has failed for this reason and is not retried.
  public static boolean hasFailed(Placement placement) {
    return ReplicaState.of(placement) == ReplicaState.OVER_QUOTA;
  }

  /// Returns whether the pin as a whole has failed for this reason.
  public static boolean hasFailed(Pin pin) {
    return Replicas.hasFailedOnQuota(pin);
  }

  /// Returns whether any placement of a pin has failed because of a quota.
  public static boolean hasStopped(Pin pin) {
    return stopped(pin.placements().values()) > 0;
  }

  /// Returns whether a placement's peer can still report a size that fits.
  public static boolean canRefute(Placement placement) {
    return placement.status() == PlacementStatus.PINNED || ReplicaState.of(placement).isArriving();
  }

  /// Returns the status of a pin as [PinStatus#of(Collection, int, PinStatus)] does, except that an
  /// exceeded quota needs two reports, whatever the replication factor. One report is enough if no
  /// other peer can refute it.
  public static PinStatus status(Collection<Placement> placements, int needed, PinStatus before) {
    PinStatus status = PinStatus.of(placements, needed, before);
    int stopped = stopped(placements);
    if (stopped == 0 || status == PinStatus.PINNED) {
      return status;
    }
    if (stopped > 1
        || before == PinStatus.FAILED
        || placements.stream().noneMatch(OverQuota::canRefute)) {
      return PinStatus.FAILED;
    }
    return status == PinStatus.FAILED ? PinStatus.PINNING : status;
  }

  /// Rejects the requests of a pin that has [failed][#hasFailed(Pin)], so that they stay failed
  /// when its placements are replaced.
  static Pin rejectFailed(Pin pin, Instant now, List<PinEvent> events) {
    PinMode mode = pin.mode();
    return reject(pin, ref -> ref.mode() == mode, REJECTED, now, events);
  }

  /// Rejects requests, and adds one event for each of their owners.
  static Pin reject(
      Pin pin, Predicate<RequestRef> selected, String error, Instant now, List<PinEvent> events) {
    Predicate<RequestRef> failing = selected.and(RequestRef::isActive);
    pin.requests().stream()
        .filter(failing)
        .map(RequestRef::owner)
        .distinct()
        .forEach(owner -> events.add(new PinEvent(now, PinEvent.Kind.FAILED, owner, "", error)));
    return pin.withRequests(pin.requests().map(ref -> failing.test(ref) ? ref.rejected() : ref));
  }

  private static int stopped(Collection<Placement> placements) {
    int count = 0;
    for (Placement placement : placements) {
      count += hasFailed(placement) ? 1 : 0;
    }
    return count;
  }
}
