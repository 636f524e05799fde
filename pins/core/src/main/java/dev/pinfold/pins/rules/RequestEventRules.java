package dev.pinfold.pins.rules;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.RequestEvent.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Derives the [RequestEvent]s of one command, for every store.
///
/// A request has an event when its own status becomes `pinned` or `failed`, also on creation, and
/// when it is removed. A request that is handed over keeps its status, and is not removed. Internal
/// requests have no events.
///
/// @param after the pin after the command, or null if the command removed it
/// @param history the entries that the command added to the pin's history
public record RequestEventRules(
    long number, Instant at, Cid cid, @Nullable Pin after, List<PinEvent> history) {

  /// Returns the events without their names, which are not part of a pin.
  public List<RequestEvent> eventsOf(List<RequestChange> changes) {
    List<RequestEvent> events = new ArrayList<>();
    for (RequestChange change : changes) {
      if (change.id().isRetention()) {
        continue;
      }
      RequestChange handOver = counterpart(change, changes);
      RequestRef request = change.after();
      PinStatus has = change.has();
      if (request == null) {
        if (handOver == null) {
          events.add(event(hasExpired() ? Kind.EXPIRED : Kind.REMOVED, change.id(), 0, ""));
        }
      } else if (has != (handOver == null ? change.had() : handOver.had())) {
        Pin pin = Objects.requireNonNull(after);
        if (has == PinStatus.PINNED) {
          events.add(event(Kind.PINNED, change.id(), Charges.expected(pin, request.mode()), ""));
        } else if (has == PinStatus.FAILED) {
          events.add(event(Kind.FAILED, change.id(), 0, error(pin, request)));
        }
      }
    }
    return events;
  }

  private RequestEvent event(Kind kind, RequestId request, long size, String error) {
    return new RequestEvent(number, at, kind, request, cid, "", size, error);
  }

  /// Returns the other half of a hand-over, which removes an id and adds it with another owner.
  private static @Nullable RequestChange counterpart(
      RequestChange change, List<RequestChange> changes) {
    if (change.before() != null && change.after() != null) {
      return null;
    }
    for (RequestChange other : changes) {
      boolean opposite = change.after() == null ? other.before() == null : other.after() == null;
      if (opposite
          && !other.id().isRetention()
          && other.id().of(change.id().owner()).equals(change.id())) {
        return other;
      }
    }
    return null;
  }

  /// A command removes at most one request of an owner.
  private boolean hasExpired() {
    return history.stream().anyMatch(entry -> entry.kind() == PinEvent.Kind.EXPIRED);
  }

  private String error(Pin pin, RequestRef request) {
    if (request.isRejected()) {
      return history.stream()
          .filter(entry -> entry.kind() == PinEvent.Kind.FAILED && entry.owner() == request.owner())
          .map(PinEvent::details)
          .findFirst()
          .orElse(OverQuota.REJECTED);
    }
    boolean overQuota = OverQuota.hasFailed(pin);
    return pin.placementsFor(request.mode()).values().stream()
        .filter(each -> each.status() == PlacementStatus.FAILED)
        .filter(each -> !overQuota || OverQuota.hasFailed(each))
        .max(
            Comparator.comparing((Placement each) -> each.due() == null)
                .thenComparing(Placement::observed))
        .map(Placement::error)
        .orElse("");
  }
}
