package dev.pinfold.http.auth;

import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTVerifier;
import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.JWTVerificationException;
import com.auth0.jwt.interfaces.DecodedJWT;
import com.auth0.jwt.interfaces.Verification;
import java.time.Clock;
import java.time.InstantSource;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/// Issues and verifies JSON Web Tokens signed with an owner's password. Only HS256, HS384 and HS512
/// are accepted.
/// `iss` names the owner. `exp`, `nbf` and `iat` are checked if present, and the issuer's clock may
/// be up to a minute ahead.
public final class SignedTokens {

  private static final long AHEAD_MAX_SECONDS = 60;
  private static final int LENGTH_MAX = 16 << 10;

  private final Passwords passwords;
  private final Clock clock;

  /// Tokens of the owners in `passwords`.
  public SignedTokens(Passwords passwords, InstantSource clock) {
    this.passwords = passwords;
    this.clock = clock.withZone(ZoneOffset.UTC);
  }

  /// Issues a non-expiring token, which stays the same until the password changes.
  /// @throws IllegalArgumentException if the owner is unknown
  public String issue(String owner) {
    byte[] key = passwords.key(owner);
    if (key == null) {
      throw new IllegalArgumentException("The owner has no password to sign with");
    }
    return JWT.create().withIssuer(owner).sign(Algorithm.HMAC256(key));
  }

  /// The owner whose password signed `token`, or null if it is not valid now.
  public @Nullable String verify(String token) {
    DecodedJWT decoded = decode(token);
    byte[] key = decoded == null ? null : passwords.key(decoded.getIssuer());
    // No critical extensions are supported.
    if (decoded == null || key == null || !decoded.getHeaderClaim("crit").isMissing()) {
      return null;
    }
    // The verifier rejects a token that names another algorithm than its own.
    Algorithm algorithm =
        switch (decoded.getAlgorithm()) {
          case "HS384" -> Algorithm.HMAC384(key);
          case "HS512" -> Algorithm.HMAC512(key);
          default -> Algorithm.HMAC256(key);
        };
    Verification rules =
        JWT.require(algorithm).acceptNotBefore(AHEAD_MAX_SECONDS).acceptIssuedAt(AHEAD_MAX_SECONDS);
    try {
      return ((JWTVerifier.BaseVerification) rules).build(clock).verify(decoded).getIssuer();
    } catch (JWTVerificationException _) {
      return null;
    }
  }

  private static @Nullable DecodedJWT decode(String token) {
    try {
      DecodedJWT decoded = token.length() > LENGTH_MAX ? null : JWT.decode(token);
      return decoded == null || decoded.getAlgorithm() == null || decoded.getIssuer() == null
          ? null
          : decoded;
    } catch (RuntimeException _) {
      // Besides its own exception, the parser throws others for `null` and for times out of range.
      return null;
    }
  }
}
