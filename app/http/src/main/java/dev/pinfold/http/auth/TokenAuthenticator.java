package dev.pinfold.http.auth;

import dev.pinfold.base.Sha256;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Accepts opaque bearer tokens, as the Pinning Service API specifies.
public final class TokenAuthenticator implements Authenticator {

  private final TokenLookup lookup;
  private final Function<String, byte @Nullable []> sessions;
  private final Challenges challenges;

  /// @param realm the realm announced in 401 responses
  public TokenAuthenticator(TokenLookup lookup, String realm) {
    this(lookup, _ -> null, realm);
  }

  /// Creates an authenticator that also accepts browser sessions.
  /// @param sessions maps the secret of a [SessionCookie] to its token's SHA-256, or to null
  public TokenAuthenticator(
      TokenLookup lookup, Function<String, byte @Nullable []> sessions, String realm) {
    this.lookup = lookup;
    this.sessions = sessions;
    this.challenges = new Challenges(realm);
  }

  @Override
  public Authentication authenticate(@Nullable String authorization) {
    String token = bearer(authorization);
    if (token == null) {
      return challenges.nothingGiven("Bearer");
    }
    return holder(token.isEmpty() ? null : sha256(token));
  }

  @Override
  public Authentication ofRequest(Function<String, List<String>> headers) {
    SessionCookie session = SessionCookie.read(headers);
    return session == null
        ? Authenticator.super.ofRequest(headers)
        : holder(sessions.apply(session.secret()));
  }

  private Authentication holder(byte @Nullable [] hash) {
    Principal principal = hash == null ? null : lookup.find(hash);
    return principal == null ? challenges.wrongToken() : new Authentication.Granted(principal);
  }

  /// Returns the bearer token in an `Authorization` header, or null.
  public static @Nullable String bearer(@Nullable String authorization) {
    return Authorization.parse(authorization) instanceof Authorization.Bearer(String token)
        ? token
        : null;
  }

  /// Returns the digest by which [TokenLookup] finds a token.
  public static byte[] sha256(String token) {
    return Sha256.of(token);
  }

  @Override
  public boolean open() {
    return false;
  }
}
