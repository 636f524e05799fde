package dev.pinfold.http.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Opaque bearer tokens, as the Pinning Service API has it.
public final class TokenAuthenticator implements Authenticator {

  private final TokenLookup lookup;
  private final Function<String, byte @Nullable []> sessions;
  private final Challenges challenges;

  /// @param realm what the 401 answer says that the credentials are for
  public TokenAuthenticator(TokenLookup lookup, String realm) {
    this(lookup, _ -> null, realm);
  }

  /// One that also lets in the sessions of its tokens.
  ///
  /// @param sessions finds the SHA-256 of the token by the secret of a [SessionCookie]; else null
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

  /// The token in a header `Authorization`, or null.
  public static @Nullable String bearer(@Nullable String authorization) {
    return Authorization.parse(authorization) instanceof Authorization.Bearer(String token)
        ? token
        : null;
  }

  /// What [TokenLookup] knows a token by.
  public static byte[] sha256(String token) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java has SHA-256", e);
    }
  }

  @Override
  public boolean open() {
    return false;
  }
}
