package dev.pinfold.node.config;

import dev.pinfold.model.Priority;
import dev.pinfold.node.config.value.Secret;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The configuration of the IPFS Pinning Service API.
/// @param delegates the multiaddrs returned to clients; empty to use those of the allocated peers
/// @param corsOrigins the allowed CORS origins
/// @param highestPriority the highest priority that owners may request
/// @param credentials passwords by user name; null if only tokens are accepted
/// @param anonymous whether requests without credentials are accepted
/// @param ownerApi whether the port also serves the console and the owners' routes of the admin API
/// @param url the public URL; null if it is not configured
public record PinningConfig(
    Endpoint endpoint,
    List<String> delegates,
    List<String> corsOrigins,
    Priority highestPriority,
    @Nullable Map<String, Secret> credentials,
    boolean anonymous,
    boolean ownerApi,
    @Nullable URI url) {

  /// The limit set by the specification.
  private static final int DELEGATES_MAX = 20;

  public PinningConfig {
    delegates = List.copyOf(delegates);
    corsOrigins = List.copyOf(corsOrigins);
  }

  static PinningConfig read(ConfigReader reader) {
    List<String> delegates = reader.get(Settings.PINNING_DELEGATES).stream().distinct().toList();
    if (delegates.size() > DELEGATES_MAX) {
      reader.wrong(
          Settings.PINNING_DELEGATES,
          "too many addresses (" + delegates.size() + ")",
          "up to " + DELEGATES_MAX + " addresses");
    }
    return new PinningConfig(
        Endpoint.read(reader, Settings.PINNING),
        delegates,
        reader.get(Settings.PINNING_CORS_ORIGINS),
        reader.get(Settings.PINNING_HIGHEST_PRIORITY),
        ClusterConfig.users(reader, Settings.PINNING_CREDENTIALS_FILE),
        reader.get(Settings.PINNING_ANONYMOUS),
        reader.get(Settings.PINNING_OWNER_API),
        AdminConfig.publicUrl(reader, Settings.PINNING_URL));
  }

  /// Returns whether owners can use the admin API and the console on this port.
  public boolean servesOwners() {
    return ownerApi && endpoint.enabled();
  }
}
