package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.Failure;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.SessionCookie;
import dev.pinfold.http.auth.TokenAuthenticator;
import dev.pinfold.http.json.Json;
import dev.pinfold.pins.service.Sessions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Tells who asks, and gives a browser a session in the place of a token.
record SessionResource(Sessions sessions) {

  void get(Exchange exchange) {
    Parameters.of(exchange);
    answer(exchange, null);
  }

  void begin(Exchange exchange) {
    Parameters.of(exchange);
    String token = TokenAuthenticator.bearer(exchange.header("Authorization"));
    // A session that could begin another would never end.
    if (token == null || SessionCookie.read(exchange::headers) != null) {
      throw Failure.of(400, "token_needed", "A session begins with a bearer token alone.").raise();
    }
    SessionCookie cookie = SessionCookie.of(sessions.begin(TokenAuthenticator.sha256(token)));
    set(exchange, cookie, Sessions.LENGTH);
    answer(exchange, cookie.key());
  }

  void end(Exchange exchange) {
    Parameters.of(exchange);
    SessionCookie cookie = SessionCookie.read(exchange::headers);
    if (cookie != null) {
      sessions.end(cookie.secret());
      set(exchange, cookie, Duration.ZERO);
    }
    exchange.empty(204);
  }

  /// The origin tells of TLS also where a proxy ends it.
  private static void set(Exchange exchange, SessionCookie cookie, Duration length) {
    String origin = exchange.header("Origin");
    exchange.setHeader(
        "Set-Cookie", cookie.header(length, origin != null && origin.startsWith("https:")));
  }

  private static void answer(Exchange exchange, @Nullable String key) {
    Principal caller = exchange.principal();
    exchange.setHeader("Cache-Control", "no-store");
    exchange.json(
        Json.document(
            json -> {
              json.beginObject()
                  .text("caller", caller.owner())
                  .text("owner", caller.confined() ? caller.owner() : null)
                  .text("right", caller.right().word());
              if (key != null) {
                json.text("key", key);
              }
              json.endObject();
            }));
  }
}
