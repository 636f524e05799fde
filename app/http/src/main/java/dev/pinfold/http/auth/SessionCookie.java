package dev.pinfold.http.auth;

import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A browser session's secret, split into two halves that are useless alone.
/// @param key the half that the page sends in the `Session-Key` header. Other origins cannot send
///     it, and servers on other ports of the host, which also receive the cookie, never see it
/// @param value the half in an `HttpOnly` cookie
public record SessionCookie(String key, String value) {

  static final String KEY_HEADER = "Session-Key";

  /// Splits a secret.
  public static SessionCookie of(String secret) {
    return new SessionCookie(
        secret.substring(0, secret.length() / 2), secret.substring(secret.length() / 2));
  }

  /// Reads the session of a request. Returns null unless both halves are present.
  public static @Nullable SessionCookie read(Function<String, List<String>> headers) {
    List<String> keys = headers.apply(KEY_HEADER);
    if (keys.isEmpty()) {
      return null;
    }
    String start = name(keys.getFirst()) + "=";
    return headers.apply("Cookie").stream()
        .flatMap(line -> Arrays.stream(line.split("; *")))
        .filter(cookie -> cookie.startsWith(start))
        .map(cookie -> new SessionCookie(keys.getFirst(), cookie.substring(start.length())))
        .findFirst()
        .orElse(null);
  }

  /// Each session has its own cookie name, so that servers on one host do not overwrite each
  /// other's.
  private static String name(String key) {
    return "pinfold-" + HexFormat.of().formatHex(TokenAuthenticator.sha256(key), 0, 4);
  }

  public String secret() {
    return key + value;
  }

  /// Returns the `Set-Cookie` value. It has no path, so browsers use the request's directory,
  /// including any proxy prefix.
  /// @param length the cookie's lifetime; zero deletes it
  public String header(Duration length, boolean secure) {
    return name(key)
        + "="
        + (length.isZero() ? "" : value)
        + "; Max-Age="
        + length.toSeconds()
        + "; HttpOnly; SameSite=Strict"
        + (secure ? "; Secure" : "");
  }

  @Override
  public String toString() {
    return name(key);
  }
}
