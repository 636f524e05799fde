package dev.pinfold.pins.health;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.assessment.Replicas;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Distinguishes content that has lost all replicas from content that was never stored.
final class StorageHistory {

  /// The longest expected time between the creation of a request's id and its first assignment.
  private static final long FIRST_ASSIGNMENT_MILLIS = 1_000;

  private StorageHistory() {}

  /// Decodes a pin, and reads its events if it may have lost all replicas.
  static Replicas replicasOf(Pin pin, PinStore store) {
    return needsHistory(pin)
        ? Replicas.of(pin, wasStored(pin, store.events(pin.cid(), PinImage.EVENTS_MAX)))
        : Replicas.of(pin);
  }

  private static boolean needsHistory(Pin pin) {
    Collection<Placement> placements = pin.placements().values();
    if (pin.isReleased()
        || pin.status() == PinStatus.PINNED
        || placements.stream().anyMatch(each -> each.status() == PlacementStatus.PINNED)) {
      return false;
    }
    boolean isNew =
        pin.size() == 0
            && pin.updated().toEpochMilli() < requestedAt(pin) + FIRST_ASSIGNMENT_MILLIS
            && !placements.isEmpty()
            && placements.stream().allMatch(each -> each.error().isEmpty());
    return !isNew;
  }

  /// Returns the time of the oldest request. Under load, the times in ids run ahead of the clock.
  private static long requestedAt(Pin pin) {
    return pin.requests().kinds().stream()
        .mapToLong(ref -> ref.id().millis())
        .reduce(pin.created().toEpochMilli(), Math::min);
  }

  /// Returns whether a pin without a pinned placement has lost its replicas. The stored status does
  /// not show this, but the size and the events do.
  ///
  /// Nothing is lost if an owner's command withdrew the last replica, by widening a direct pin or
  /// by unpinning before the current request.
  ///
  /// @param history the pin's events, newest first
  private static boolean wasStored(Pin pin, List<PinEvent> history) {
    long requested = requestedAt(pin);
    Set<Instant> commands =
        history.stream()
            .filter(event -> event.peer().isEmpty())
            .map(PinEvent::at)
            .collect(Collectors.toSet());
    Set<String> holders = new HashSet<>();
    boolean stored = pin.size() > 0;
    for (PinEvent event : history.reversed()) {
      // Events outlive their pin, so older ones may belong to an earlier pin of the CID.
      boolean applies = pin.size() > 0 || event.at().toEpochMilli() >= requested;
      switch (event.kind()) {
        case PINNED -> {
          holders.add(event.peer());
          stored = applies;
        }
        case CHANGED -> stored &= !event.details().equals(PinEvent.UPLOADED);
        case DRIFTED -> {
          holders.remove(event.peer());
          stored = applies;
        }
        case ASSIGNED, UNASSIGNED -> {
          boolean wasLast = holders.remove(event.peer()) && holders.isEmpty();
          if (event.details().equals(PinEvent.HOLDER_REMOVED)) {
            stored = applies;
          } else if (wasLast && event.details().isEmpty() && commands.contains(event.at())) {
            stored = false;
          }
        }
        default -> {}
      }
    }
    return stored;
  }
}
