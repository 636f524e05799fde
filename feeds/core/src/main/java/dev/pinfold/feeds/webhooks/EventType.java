package dev.pinfold.feeds.webhooks;

import java.util.List;
import java.util.stream.Stream;

/// The types of webhook events.
public enum EventType {
  PINNED("pin.pinned"),
  FAILED("pin.failed"),
  EXPIRED("pin.expired"),
  REMOVED("pin.removed"),
  UNAVAILABLE("pin.unavailable"),
  AVAILABLE("pin.available"),
  QUOTA_WARNING("quota.warning"),
  QUOTA_EXCEEDED("quota.exceeded"),
  TEST("webhook.test"),
  EVENTS_MISSED("webhook.events_missed");

  /// The names of the types that a webhook can subscribe to. It always receives the other types.
  public static final List<String> SELECTABLE =
      Stream.of(
              PINNED,
              FAILED,
              EXPIRED,
              REMOVED,
              UNAVAILABLE,
              AVAILABLE,
              QUOTA_WARNING,
              QUOTA_EXCEEDED)
          .map(EventType::word)
          .toList();

  private final String word;

  EventType(String word) {
    this.word = word;
  }

  /// Returns the name in payloads and stored data.
  public String word() {
    return word;
  }
}
