package dev.pinfold.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// How an API is reached, and who asks.
///
/// @param base its URL
/// @param authorization the header of that name; null for none
/// @param tls whom to trust; null for those that Java trusts
/// @param silence how long the server may say nothing; zero for ever
/// @param profile the name of the profile that says where it is; empty if none does
/// @param staleness how old an answer of a follower may be, as it was typed; null for none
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

  /// Whether it says soon that it serves. One that stands still takes connections, too.
  boolean isReady() {
    String path = base.getRawPath() + (api == Api.ADMIN ? "/health/ready" : "/health");
    try (DuplexExchange exchange = new DuplexExchange(base, PROBE, PROBE, tls);
        InputStream _ = exchange.send("GET", path, List.of(), new byte[0])) {
      return exchange.status() < 500;
    } catch (IOException _) {
      return false;
    }
  }

  /// Whether something listens there.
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

  /// One without credentials.
  static Access of(Api api, URI base) {
    return new Access(api, base, null, null, Duration.ZERO, "", null);
  }
}
