package dev.pinfold.http.auth;

import org.jspecify.annotations.Nullable;

/// Finds the principal of an opaque token from its digest.
@FunctionalInterface
public interface TokenLookup {

  /// Returns the principal of the token with this SHA-256, or null. Looking up a digest leaks no
  /// useful timing information.
  @Nullable Principal find(byte[] sha256);
}
