package dev.pinfold.http.auth;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The owners' passwords, which are never printed.
public final class Passwords {

  private static final byte[] NOBODY = new byte[0];

  private final Map<String, byte[]> byOwner = new HashMap<>();

  /// @throws ProblemException `no_credentials` if the map is empty or has an empty name or password
  public Passwords(Map<String, String> byOwner) {
    if (byOwner.isEmpty()) {
      throw unusable("Credentials are configured, but the list is empty.");
    }
    byOwner.forEach(
        (owner, password) -> {
          if (owner.isEmpty() || password.isEmpty()) {
            throw unusable("A configured owner or password is empty.");
          }
          this.byOwner.put(owner, password.getBytes(StandardCharsets.UTF_8));
        });
  }

  private static ProblemException unusable(String message) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.NO_CREDENTIALS, message));
  }

  /// Checks an owner's password in constant time.
  boolean match(String owner, String password) {
    byte[] expected = byOwner.getOrDefault(owner, NOBODY);
    byte[] given = password.getBytes(StandardCharsets.UTF_8);
    return given.length > 0 && MessageDigest.isEqual(given, expected);
  }

  /// Returns an owner's password as a signing key, or null for an unknown owner.
  byte @Nullable [] key(String owner) {
    return byOwner.get(owner);
  }
}
