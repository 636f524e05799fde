package dev.pinfold.pins.health;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Replicas;
import java.util.Locale;
import java.util.function.Predicate;

/// The result of comparing a pin's replicas with its replication factors.
public enum PinHealth {
  /// The pin has at least its minimum number of replicas, and no surplus.
  HEALTHY,
  /// The pin has a replica, but fewer than its minimum.
  UNDER_REPLICATED,
  /// The pin has enough replicas, but too many, poorly spread ones, or one on a peer that is
  /// draining or outside its storage classes.
  MISPLACED,
  /// The content was stored, and has no replica that counts.
  UNAVAILABLE,
  /// The content was never stored, or its first replicas are still being fetched.
  PENDING,
  /// The pin needs no replica, because it is released or is the root of sharded content.
  EXEMPT;

  /// Returns the name in the API and in metrics.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Judges a pin without its history. A pin without a pinned placement then counts as once stored
  /// if it has a size. [HealthMonitor#of] also reads the history, and knows the peers' tags and
  /// modes.
  ///
  /// @param counted selects the peers whose replicas count
  public static PinHealth of(Pin pin, Predicate<String> counted) {
    return of(Replicas.of(pin), counted, Topology.NONE);
  }

  /// Judges decoded replicas in a fleet with these counted peers.
  public static PinHealth of(Replicas replicas, Predicate<String> counted, Topology topology) {
    return HealthRule.of(replicas, counted, topology);
  }
}
