package dev.pinfold.http.auth;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Identifies the caller of each request, except on open routes.
public interface Authenticator {

  /// Checks the value of the `Authorization` header, which is null if absent.
  Authentication authenticate(@Nullable String authorization);

  /// Checks a request.
  /// @param headers returns the values of a header by name
  default Authentication ofRequest(Function<String, List<String>> headers) {
    List<String> values = headers.apply("Authorization");
    return authenticate(values.isEmpty() ? null : values.getFirst());
  }

  /// Returns whether requests without credentials are accepted. Such an API must not be exposed to
  /// the network by accident.
  boolean open();
}
