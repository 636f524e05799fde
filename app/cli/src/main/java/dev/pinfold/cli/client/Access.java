package dev.pinfold.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The address, credentials and connection settings for one API of a server.
///
/// @param base the base URL
/// @param authorization the `Authorization` header, or null
/// @param tls the TLS trust settings, or null for Java's default
/// @param silence the read timeout, or zero for none
/// @param profile the name of the profile that supplied the address, or empty
/// @param staleness the maximum staleness of follower reads as the user entered it, or null
record Access(
    Api api,
    URI base,
    @Nullable String authorization,
    @Nullable SSLContext tls,
    Duration silence,
    String profile,
    @Nullable String staleness) {

  private static final Duration CONNECT = Duration.ofSeconds(10);
  private static final Duration PROBE = Duration.ofSeconds(2);

  /// Connects, for one request.
  DuplexExchange connect() throws IOException {
    return new DuplexExchange(base, CONNECT, silence, tls);
  }

  /// Whether the health check succeeds promptly. A connection is not enough, because a stalled
  /// server still accepts connections.
  boolean isReady() {
    String path = base.getRawPath() + (api == Api.ADMIN ? "/health/ready" : "/health");
    try (DuplexExchange exchange = new DuplexExchange(base, PROBE, PROBE, tls);
        InputStream _ = exchange.send("GET", path, List.of(), new byte[0])) {
      return exchange.status() < 500;
    } catch (IOException _) {
      return false;
    }
  }

  /// Whether the address accepts connections.
  boolean isReachable() {
    try (DuplexExchange _ = new DuplexExchange(base, PROBE, PROBE, tls)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// The headers of a request.
  List<String> headers() {
    List<String> headers = new ArrayList<>();
    if (authorization != null) {
      headers.add("Authorization: " + authorization);
    }
    if (staleness != null) {
      headers.add("Max-Staleness: " + staleness);
    }
    return headers;
  }

  /// Creates an endpoint without credentials.
  static Access of(Api api, URI base) {
    return new Access(api, base, null, null, Duration.ZERO, "", null);
  }
}
