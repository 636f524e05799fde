package dev.pinfold.node.config;

import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Pinfold's own API.
///
/// @param token what its users must bring; null if everyone may use it
/// @param eventsKept how long it is kept who changed what
/// @param url where browsers reach it; null for where it listens
public record AdminConfig(
    Endpoint endpoint, @Nullable Secret token, Duration eventsKept, @Nullable URI url) {

  static AdminConfig read(ConfigReader reader) {
    URI url = reader.get(Settings.ADMIN_URL);
    if (url != null && url.getUserInfo() != null) {
      reader.wrong(
          Settings.ADMIN_URL,
          "credentials have no place in it: it is shown to everybody",
          "the address alone");
    }
    return new AdminConfig(
        Endpoint.read(reader, Settings.ADMIN),
        reader.load(Settings.ADMIN_TOKEN_FILE, SecretFiles::token),
        reader.get(Settings.ADMIN_EVENTS_KEPT),
        url);
  }

  /// Whether everyone who reaches it may use it.
  public boolean isOpen() {
    return token == null;
  }

  /// The address of the console; null if there is none, or its port is left to chance.
  public @Nullable URI console() {
    if (url != null || !endpoint.enabled() || endpoint.listen().port() == 0) {
      return url;
    }
    return URI.create((endpoint.tls() == null ? "http://" : "https://") + endpoint.listen() + "/");
  }
}
