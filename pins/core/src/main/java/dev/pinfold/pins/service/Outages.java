package dev.pinfold.pins.service;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.health.PinHealth;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A snapshot of the peers that cannot serve content, because their agent is unresponsive or their
/// IPFS daemon is down.
///
/// The store keeps what each peer last reported, so an outage causes no writes. The APIs combine
/// the stored status with this snapshot when they show a pin.
///
/// @param reasons a sentence for each unavailable peer, by peer id
public record Outages(Map<String, String> reasons) {

  public Outages {
    reasons = Map.copyOf(reasons);
  }

  /// Returns whether every known peer is available.
  public boolean isEmpty() {
    return reasons.isEmpty();
  }

  /// Returns why a peer is unavailable, or null if it has no outage.
  public @Nullable String reason(String peer) {
    return reasons.get(peer);
  }

  /// Returns whether a pin is stored as pinned although no live daemon holds it.
  public boolean isUnavailable(Pin pin) {
    return !isEmpty()
        && pin.status() == PinStatus.PINNED
        && PinHealth.of(pin, peer -> !reasons.containsKey(peer)) == PinHealth.UNAVAILABLE;
  }

  /// Returns the status to show for a pin. An [unavailable][#isUnavailable] pin is `pinning` while
  /// another peer fetches it and `queued` otherwise. It is never `failed`, because clients treat
  /// that status as final.
  public PinStatus status(Pin pin) {
    if (!isUnavailable(pin)) {
      return pin.status();
    }
    return available(pin).anyMatch(PlacementStatus.PINNING::equals)
        ? PinStatus.PINNING
        : PinStatus.QUEUED;
  }

  /// Returns the placement to show for a peer. A pinned placement on an unavailable peer is shown
  /// as failed, with the reason for the outage. Other placements keep their own status and error.
  public Placement placement(String peer, Placement stored) {
    String reason = reason(peer);
    if (reason == null || stored.status() != PlacementStatus.PINNED) {
      return stored;
    }
    return new Placement(
        PlacementStatus.FAILED,
        stored.epoch(),
        stored.attempts(),
        reason,
        stored.assigned(),
        stored.observed(),
        stored.due(),
        stored.evidence());
  }

  /// Returns the reasons of the unavailable peers that should hold a pin, without duplicates.
  public Stream<String> reasons(Pin pin) {
    return pin.placements().entrySet().stream()
        .filter(entry -> entry.getValue().status().intent() == PinIntent.HELD)
        .flatMap(entry -> Stream.ofNullable(reason(entry.getKey())))
        .distinct();
  }

  private Stream<PlacementStatus> available(Pin pin) {
    return pin.placements().entrySet().stream()
        .filter(entry -> !reasons.containsKey(entry.getKey()))
        .map(entry -> entry.getValue().status());
  }
}
