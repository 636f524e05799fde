package dev.pinfold.node.config;

import dev.pinfold.base.access.Network;
import dev.pinfold.feeds.webhooks.DeliveryPolicy;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.ValueTypes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The configuration of webhook deliveries.
/// @param allowedNetworks the non-public addresses that webhooks may reach
/// @param keyFile the configured file with the keys that encrypt secrets, or null
/// @param defaultKeyFile the file in the user's configuration directory, which need not exist
public record WebhooksConfig(
    List<Network> allowedNetworks,
    Duration timeout,
    DeliveryPolicy delivery,
    @Nullable Path keyFile,
    Path defaultKeyFile) {

  /// The name of the setting for [#keyFile].
  public static final String KEY_FILE_SETTING = "webhooks.key-file";

  /// The name of a generated key file.
  public static final String KEY_FILE_NAME = "webhooks.key";

  private static final Setting<@Nullable Path> KEY_FILE =
      new Setting<>(
          KEY_FILE_SETTING,
          ValueTypes.protecting(
              ValueTypes.file(
                  "a copy of the store's key file, or for a new store the output of"
                      + " \"openssl rand -hex 32\"")),
          "null",
          "File with the keys that encrypt webhook secrets, one per line in 64 hexadecimal digits."
              + " The first key encrypts. All servers of a store and its restores need the same"
              + " file. Without it, the server generates"
              + " ~/.config/pinfold/webhooks.key.");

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

  static final List<Setting<?>> ALL =
      List.of(ALLOWED_NETWORKS, TIMEOUT, RETRIES, QUEUE_MAX, KEY_FILE);

  /// Returns the file whose first key encrypts.
  public Path activeKeyFile() {
    return keyFile == null ? defaultKeyFile : keyFile;
  }

  static WebhooksConfig read(ConfigReader reader, Map<String, String> environment) {
    return new WebhooksConfig(
        reader.get(ALLOWED_NETWORKS),
        reader.get(TIMEOUT),
        new DeliveryPolicy(reader.get(RETRIES), reader.get(QUEUE_MAX)),
        reader.load(KEY_FILE, file -> file),
        ClientProfile.folder(environment).resolve(KEY_FILE_NAME));
  }
}
