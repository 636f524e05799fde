package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.records.CamelCase;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An endpoint that receives the events of one owner. Times are in Unix milliseconds.
///
/// @param owner the owner's number
/// @param disabledReason null if the webhook is enabled
/// @param since the end of the change log when the webhook was last enabled
@CamelCase
public record Webhook(
    String id,
    int owner,
    String ownerName,
    long created,
    Target target,
    SigningKeys keys,
    @Nullable String disabledReason,
    Position since) {

  /// The settings that the owner chooses.
  ///
  /// @param events names from [EventType#SELECTABLE]
  public record Target(String url, List<String> events, String description) {}

  /// A position in the change log of a store.
  ///
  /// @param history the store and timeline to which `number` belongs
  /// @param at when the position was read
  public record Position(String history, long number, long at) {}

  public boolean enabled() {
    return disabledReason == null;
  }

  boolean wants(EventType type) {
    return enabled() && target.events().contains(type.word());
  }

  Webhook with(Target changed, SigningKeys changedKeys) {
    return new Webhook(id, owner, ownerName, created, changed, changedKeys, disabledReason, since);
  }

  Webhook disable(String reason) {
    return enabled()
        ? new Webhook(id, owner, ownerName, created, target, keys, reason, since)
        : this;
  }

  Webhook enable(Position now) {
    return enabled() ? this : new Webhook(id, owner, ownerName, created, target, keys, null, now);
  }
}
