package dev.pinfold.cli.client;

import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The address, credentials and connection settings for one API of a server.
///
/// @param base the base URL
/// @param authorization the `Authorization` header, or null
/// @param tls the TLS trust settings, or null for Java's default
/// @param readTimeout supplies the read timeout of each request, or zero for none
/// @param profile the name of the profile that supplied the address, or empty
/// @param staleness the maximum staleness of follower reads as the user entered it, or null
record Access(
    Api api,
    URI base,
    @Nullable String authorization,
    @Nullable SSLContext tls,
    Supplier<Duration> readTimeout,
    String profile,
    @Nullable String staleness) {

  private static final Duration CONNECT = Duration.ofSeconds(10);
  private static final Duration PROBE = Duration.ofSeconds(2);

  /// Returns a client for one request.
  HttpEndpoint endpoint() {
    return new HttpEndpoint(base, CONNECT, tls);
  }

  /// Sends a request with the credentials.
  Response send(HttpEndpoint endpoint, Request request) throws IOException {
    return endpoint.send(
        request.with("Authorization", authorization).with("Max-Staleness", staleness),
        Deadline.idle(readTimeout.get()));
  }

  /// Whether the health check succeeds promptly. A connection is not enough, because a stalled
  /// server still accepts connections.
  boolean isReady() {
    Request health = new Request("GET", api == Api.ADMIN ? "/health/ready" : "/health");
    try (HttpEndpoint endpoint = new HttpEndpoint(base, PROBE, tls)) {
      return endpoint.send(health, Deadline.idle(PROBE)).status() < 500;
    } catch (IOException _) {
      return false;
    }
  }

  /// Returns the id of the server's replicated cluster, or an empty string if it reports none.
  String cluster() {
    try (HttpEndpoint endpoint = new HttpEndpoint(base, PROBE, tls)) {
      Response response =
          endpoint.send(new Request("GET", "/health/cluster"), Deadline.idle(PROBE));
      String id = new String(response.readNBytes(64), StandardCharsets.US_ASCII);
      return response.status() == 200 && id.matches("[0-9a-f]+") ? id : "";
    } catch (IOException _) {
      return "";
    }
  }

  /// Whether the address accepts connections.
  boolean isReachable() {
    try (HttpEndpoint endpoint = new HttpEndpoint(base, PROBE, tls)) {
      endpoint.connect();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// Creates an endpoint without credentials.
  static Access of(Api api, URI base) {
    return new Access(api, base, null, null, () -> Duration.ZERO, "", null);
  }
}
