package dev.pinfold.http;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.auth.SignedTokens;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import org.jspecify.annotations.Nullable;

/// Serves `POST /token`, which returns a signed token for the caller: `{"token":"..."}`.
public final class TokenHandler implements Handler {

  private final @Nullable SignedTokens tokens;

  /// @param tokens the token issuer; null if no credentials are configured, which rejects all
  ///     requests
  public TokenHandler(@Nullable SignedTokens tokens) {
    this.tokens = tokens;
  }

  @Override
  public void handle(Exchange exchange) {
    String user = exchange.principal().user();
    if (tokens == null || user == null) {
      throw Failure.of(401, ErrorCodes.UNAUTHORIZED, "unauthorized").raise();
    }
    String token;
    try {
      token = tokens.issue(user);
    } catch (IllegalArgumentException e) {
      // A configuration reload has just removed the user.
      throw Failure.of(401, ErrorCodes.UNAUTHORIZED, "unauthorized").raise();
    }
    exchange.json(Json.document(out -> out.beginObject().text("token", token).endObject()));
  }
}
