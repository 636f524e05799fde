package dev.pinfold.pins.states;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.service.Outages;
import java.util.Locale;

/// A request's stored status, refined by failed attempts and outages. The names are stored in jobs.
public enum RequestState {
  PINNED,
  PINNING,
  QUEUED,
  /// Queued or pinning after a failed attempt.
  RETRYING,
  /// Pinned, but no live daemon has a replica.
  UNAVAILABLE,
  FAILED;

  /// The error of a failed request while its peers are attempting the same CID again.
  public static final String ATTEMPTS_FAILED =
      "all attempts for this request have failed; pin it again to retry";

  /// Returns the name in the admin API.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns whether no store counts or indexes this state.
  boolean isDerived() {
    return this == RETRYING || this == UNAVAILABLE;
  }

  /// Returns the state of a request whose pin has neither a failed attempt nor an outage.
  public static RequestState of(PinStatus status) {
    return valueOf(status.name());
  }

  /// Returns the state of a pin's active requests.
  public static RequestState of(Pin pin, Outages outages) {
    if (outages.isUnavailable(pin)) {
      return UNAVAILABLE;
    }
    return isRetrying(pin) ? RETRYING : of(pin.status());
  }

  public static boolean isRetrying(Pin pin) {
    return (pin.status() == PinStatus.QUEUED || pin.status() == PinStatus.PINNING)
        && pin.placements().values().stream()
            .anyMatch(placement -> placement.status() == PlacementStatus.FAILED);
  }
}
