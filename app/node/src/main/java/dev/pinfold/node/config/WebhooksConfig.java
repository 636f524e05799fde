package dev.pinfold.node.config;

import dev.pinfold.base.access.Network;
import dev.pinfold.feeds.webhooks.DeliveryPolicy;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.ValueTypes;
import java.time.Duration;
import java.util.List;

/// The configuration of webhook deliveries.
/// @param allowedNetworks the non-public addresses that webhooks may reach
public record WebhooksConfig(
    List<Network> allowedNetworks, Duration timeout, DeliveryPolicy delivery) {

  private static final Setting<List<Network>> ALLOWED_NETWORKS =
      new Setting<>(
          "webhooks.allowed-networks",
          ValueTypes.list(ValueTypes.network()),
          "[]",
          "Loopback, private and other non-public addresses that the webhooks and pin origins of"
              + " all owners may reach.");
  private static final Setting<Duration> TIMEOUT =
      new Setting<>(
          "webhooks.timeout",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofMinutes(5)),
          "15s",
          "Time limit for one delivery attempt.");
  private static final Setting<List<Duration>> RETRIES =
      new Setting<>(
          "webhooks.retries",
          ValueTypes.list(ValueTypes.duration(Duration.ofMillis(100), Duration.ofDays(7))),
          "[5s, 5m, 30m, 2h, 5h, 10h, 14h, 20h, 24h]",
          "Delays between the delivery attempts of a message.");
  private static final Setting<Long> QUEUE_MAX =
      new Setting<>(
          "webhooks.queue-max",
          ValueTypes.number(1_000, 1_000_000),
          "100000",
          "Number of messages per webhook above which the oldest are dropped.");

  static final List<Setting<?>> ALL = List.of(ALLOWED_NETWORKS, TIMEOUT, RETRIES, QUEUE_MAX);

  static WebhooksConfig read(ConfigReader reader) {
    return new WebhooksConfig(
        reader.get(ALLOWED_NETWORKS),
        reader.get(TIMEOUT),
        new DeliveryPolicy(reader.get(RETRIES), reader.get(QUEUE_MAX)));
  }
}
