package dev.pinfold.http.auth;

import java.util.List;

/// The result of checking credentials.
public sealed interface Authentication {

  /// The credentials are valid and identify `principal`.
  record Granted(Principal principal) implements Authentication {}

  /// The credentials are missing or invalid.
  /// @param message the message of the 401 response
  /// @param challenges the `WWW-Authenticate` header values
  record Refused(String message, List<String> challenges) implements Authentication {

    /// Keeps a copy of the challenges.
    public Refused {
      challenges = List.copyOf(challenges);
    }
  }
}
