package dev.pinfold.node.config;

import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.config.value.SecretFiles;
import dev.pinfold.node.config.value.Setting;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The configuration of the admin API.
/// @param token the required bearer token; null disables authentication
/// @param joinToken a join token that is declared instead of issued by the server
/// @param eventsKept the retention period of audit events
/// @param url the public URL for browsers; null to use the listen address
public record AdminConfig(
    Endpoint endpoint,
    @Nullable Secret token,
    @Nullable Secret joinToken,
    Duration eventsKept,
    @Nullable URI url) {

  private static final int JOIN_TOKEN_CHARS_MIN = 32;

  static @Nullable URI publicUrl(ConfigReader reader, Setting<@Nullable URI> setting) {
    URI url = reader.get(setting);
    if (url != null && url.getUserInfo() != null) {
      reader.wrong(
          setting,
          "must not contain credentials, because the URL is shown publicly",
          "a URL without credentials");
    }
    return url;
  }

  static AdminConfig read(ConfigReader reader) {
    URI url = publicUrl(reader, Settings.ADMIN_URL);
    Secret token = reader.load(Settings.ADMIN_TOKEN_FILE, SecretFiles::token);
    Secret joinToken = reader.load(Settings.ADMIN_JOIN_TOKEN_FILE, SecretFiles::token);
    if (joinToken != null && reader.sound(Settings.ADMIN_TOKEN_FILE)) {
      checkJoinToken(joinToken, token, reader);
    }
    return new AdminConfig(
        Endpoint.read(reader, Settings.ADMIN),
        token,
        joinToken,
        reader.get(Settings.ADMIN_EVENTS_KEPT),
        url);
  }

  private static void checkJoinToken(
      Secret joinToken, @Nullable Secret token, ConfigReader reader) {
    if (token == null) {
      reader.wrong(
          Settings.ADMIN_JOIN_TOKEN_FILE,
          "has no effect, because the admin API requires no authentication",
          "null, or also admin.token-file");
    } else if (joinToken.equals(token)) {
      reader.wrong(
          Settings.ADMIN_JOIN_TOKEN_FILE,
          "contains the admin token, which would give every agent full access",
          "a different secret");
    } else if (joinToken.text().length() < JOIN_TOKEN_CHARS_MIN) {
      reader.wrong(
          Settings.ADMIN_JOIN_TOKEN_FILE,
          "the secret has fewer than " + JOIN_TOKEN_CHARS_MIN + " characters",
          "a random secret, such as the output of \"openssl rand -hex 32\"");
    }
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
