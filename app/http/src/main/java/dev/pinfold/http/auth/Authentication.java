package dev.pinfold.http.auth;

import java.util.List;

/// The result of checking credentials.
public sealed interface Authentication {

  /// The request is accepted as `principal`.
  /// @param anonymous whether it is accepted without credentials
  record Granted(Principal principal, boolean anonymous) implements Authentication {

    /// Creates the result for valid credentials.
    public Granted(Principal principal) {
      this(principal, false);
    }
  }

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
