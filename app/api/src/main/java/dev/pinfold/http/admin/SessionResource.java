package dev.pinfold.http.admin;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.owners.TokensResource;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.SessionCookie;
import dev.pinfold.http.auth.TokenAuthenticator;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Sessions;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Serves the caller's identity, and exchanges a token for a browser session.
///
/// @param highest the highest priority that owners may request
record SessionResource(
    Sessions sessions, Owners owners, Priority highest, @Nullable URI publicUrl) {

  void get(Exchange exchange) {
    Parameters.of(exchange);
    answer(exchange, null);
  }

  void begin(Exchange exchange) {
    Parameters.of(exchange);
    String token = TokenAuthenticator.bearer(exchange.header("Authorization"));
    // If a session could start another session, it would never expire.
    if (token == null || SessionCookie.read(exchange::headers) != null) {
      throw Failure.of(
              400,
              ErrorCodes.TOKEN_NEEDED,
              "Starting a session requires a bearer token and no existing session.")
          .raise();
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

  /// Uses the origin's scheme to detect TLS, which also works behind a TLS-terminating proxy.
  private static void set(Exchange exchange, SessionCookie cookie, Duration length) {
    String origin = exchange.header("Origin");
    exchange.setHeader(
        "Set-Cookie", cookie.header(length, origin != null && origin.startsWith("https:")));
  }

  private void answer(Exchange exchange, @Nullable String key) {
    Principal caller = exchange.principal();
    Owner owner = Scope.of(exchange, owners).only();
    exchange.setHeader("Cache-Control", "no-store");
    exchange.json(
        Json.document(json -> {
          json.beginObject()
              .text("caller", caller.owner())
              .text("owner", caller.confined() ? caller.owner() : null)
              .text("right", caller.right().word())
              .bool("suspended", owner != null && owner.suspended())
              .texts("classes", caller.limits().classes())
              .text("priority_max", (owner == null ? Priority.CRITICAL : highest).word())
              .text("token_id", TokensResource.id(caller.tokenHash()))
              .text("pinning_url", publicUrl == null ? null : publicUrl.toString());
          if (key != null) {
            json.text("key", key);
          }
          json.endObject();
        }));
  }
}
