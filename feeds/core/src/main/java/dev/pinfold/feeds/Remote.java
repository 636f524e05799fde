package dev.pinfold.feeds;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The address and credentials of an external system.
///
/// @param user the user name, or null if the secret is a token or absent
/// @param authorities a PEM file of trusted CAs, or null for Java's default trust store
public record Remote(
    URI url, @Nullable String user, @Nullable String secret, @Nullable Path authorities) {
  /// The connection timeout.
  public static final Duration CONNECTING = Duration.ofSeconds(5);

  /// The request timeout.
  public static final Duration CALLING = Duration.ofSeconds(60);

  /// Returns a remote without credentials.
  public static Remote open(URI url) {
    return new Remote(url, null, null, null);
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
