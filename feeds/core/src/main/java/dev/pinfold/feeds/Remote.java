package dev.pinfold.feeds;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How a system is reached.
///
/// @param user null if the secret is a token, or there is none
/// @param authorities a PEM file with those that vouch for it; null for those of Java
public record Remote(
    URI url, @Nullable String user, @Nullable String secret, @Nullable Path authorities) {
  /// How long a connection may take to be made.
  public static final Duration CONNECTING = Duration.ofSeconds(5);

  /// How long a call may take.
  public static final Duration CALLING = Duration.ofSeconds(60);

  /// One that asks for nothing.
  public static Remote open(URI url) {
    return new Remote(url, null, null, null);
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
