package dev.pinfold.pins.move;

import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import java.util.List;

/// A pin store together with its registry.
///
/// @param name the store's name in the configuration: `embedded` or `cql`
public record Backend(String name, MovablePinStore pins, Registry registry)
    implements LegacyBackend {

  /// Creates a backend from a store that implements the deprecated migration methods of [PinStore].
  ///
  /// @deprecated Implement [MovablePinStore] and use the canonical constructor.
  @Deprecated
  public Backend(String name, PinStore pins, Registry registry) {
    this(name, LegacyBackend.movable(pins), registry);
  }

  /// Kinds of small records that go where the pins go.
  public static final List<String> RECORDS =
      List.of(
          "owners",
          "owner-numbers",
          "former-owners",
          "byte-quotas",
          "quota-failures",
          "size-disputes",
          "tokens",
          "enrollments",
          "publications",
          "departures",
          "feed-orders",
          "feed-refusals",
          "job-orders",
          "jobs",
          "peers",
          "peer-scrubs",
          "removed-peers",
          "sweep-repeats",
          "sweeps",
          "webhooks",
          "webhook-losses",
          "webhook-messages",
          "webhook-queues",
          "webhook-state",
          "server");

  /// The kind of records that are only added to, the newest first, so that there can be many.
  public static final String AUDIT = "audit";
}
