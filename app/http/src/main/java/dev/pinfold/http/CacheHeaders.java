package dev.pinfold.http;

import dev.pinfold.base.Sha256;
import dev.pinfold.http.transport.Transport;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;

/// Adds `ETag` and `Cache-Control` to a cacheable response, and sends 304 if the client's copy is
/// current. Browsers always revalidate. Shared caches may store a response per `Authorization`
/// value, but never one requested with a cookie.
/// @param shared how long shared caches may serve the response; zero forbids them to store it
/// @param tag the cache tag for purging
record CacheHeaders(Duration shared, String tag) {
  private static final int DIGEST_BYTES = 18;

  /// Sends a complete successful response and returns its status.
  int answer(Transport transport, byte[] body) {
    String validator = '"' + digest(body) + '"';
    transport.setHeader("ETag", validator);
    transport.addHeader("Vary", "Authorization, Cookie");
    if (shared.isZero() || transport.header("Cookie") != null) {
      transport.setHeader("Cache-Control", "private, no-cache");
    } else {
      transport.setHeader(
          "Cache-Control", "s-maxage=" + shared.toSeconds() + ", max-age=0, must-revalidate");
      transport.setHeader("Surrogate-Key", "pinfold " + tag);
    }
    // The ETag may be one of several, or weakened by a compressing proxy.
    boolean has =
        transport.headers("If-None-Match").stream()
            .anyMatch(known -> known.equals("*") || known.contains(validator));
    transport.answer(has ? 304 : 200, body);
    return has ? 304 : 200;
  }

  private static String digest(byte[] body) {
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(Sha256.of(body), DIGEST_BYTES));
  }
}
