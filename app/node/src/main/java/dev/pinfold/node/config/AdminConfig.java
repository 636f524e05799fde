package dev.pinfold.node.config;

import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.config.value.SecretFiles;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The configuration of the admin API.
/// @param token the required bearer token; null disables authentication
/// @param eventsKept the retention period of audit events
/// @param url the public URL for browsers; null to use the listen address
public record AdminConfig(
    Endpoint endpoint, @Nullable Secret token, Duration eventsKept, @Nullable URI url) {

  static AdminConfig read(ConfigReader reader) {
    URI url = reader.get(Settings.ADMIN_URL);
    if (url != null && url.getUserInfo() != null) {
      reader.wrong(
          Settings.ADMIN_URL,
          "must not contain credentials, because the URL is shown publicly",
          "a URL without credentials");
    }
    return new AdminConfig(
        Endpoint.read(reader, Settings.ADMIN),
        reader.load(Settings.ADMIN_TOKEN_FILE, SecretFiles::token),
        reader.get(Settings.ADMIN_EVENTS_KEPT),
        url);
  }

  /// Returns whether authentication is disabled.
  public boolean isOpen() {
    return token == null;
  }

  /// Returns the console's URL, or null if the API is disabled or listens on a random port.
  public @Nullable URI console() {
    if (url != null || !endpoint.enabled() || endpoint.listen().port() == 0) {
      return url;
    }
    return URI.create((endpoint.tls() == null ? "http://" : "https://") + endpoint.listen() + "/");
  }
}
