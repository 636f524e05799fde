package dev.pinfold.http.auth;

import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The secret of a session as a browser has it, in two halves of which neither is good alone.
///
/// @param key that the page sends in the header `Session-Key`. Pages of other origins cannot, and
///     servers on other ports of the host, to which browsers send cookies too, never see it
/// @param value of a cookie that no script can read
public record SessionCookie(String key, String value) {

  /// Splits a secret.
  public static SessionCookie of(String secret) {
    return new SessionCookie(
        secret.substring(0, secret.length() / 2), secret.substring(secret.length() / 2));
  }

  /// The one of a request; null unless it has both halves.
  public static @Nullable SessionCookie read(Function<String, List<String>> headers) {
    List<String> keys = headers.apply("Session-Key");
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

  /// Each has its own, so that servers on one host do not replace each other's.
  private static String name(String key) {
    return "pinfold-" + HexFormat.of().formatHex(TokenAuthenticator.sha256(key), 0, 4);
  }

  public String secret() {
    return key + value;
  }

  /// The value of `Set-Cookie`. It names no path: browsers take the folder of the request, with the
  /// prefix of any proxy.
  ///
  /// @param length zero to remove the cookie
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
