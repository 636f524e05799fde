package dev.pinfold.http;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;

/// Gives an answer that caches may keep its validator and its time, and answers 304 to who has it.
/// Browsers always ask again. Shared caches may keep it for each `Authorization` apart, and never
/// keep one that was asked for with a cookie.
///
/// @param shared how long those may answer by themselves; zero if they are not to keep it
/// @param tag by which it is purged
record Keeping(Duration shared, String tag) {
  private static final int DIGEST_BYTES = 18;

  /// Sends a whole answer of success, and returns its status.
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
    // Also among others, or made weak by a proxy that compresses.
    boolean has =
        transport.headers("If-None-Match").stream()
            .anyMatch(known -> known.equals("*") || known.contains(validator));
    transport.answer(has ? 304 : 200, body);
    return has ? 304 : 200;
  }

  private static String digest(byte[] body) {
    try {
      return Base64.getUrlEncoder()
          .encodeToString(
              Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(body), DIGEST_BYTES));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
