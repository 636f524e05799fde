package dev.pinfold.http.auth;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides who asks. Called for every request of an API but those that need nobody.
public interface Authenticator {

  /// Looks at the value of the `Authorization` header, or at null if there is none.
  Authentication authenticate(@Nullable String authorization);

  /// Looks at a request.
  ///
  /// @param headers the values of a header by its name
  default Authentication ofRequest(Function<String, List<String>> headers) {
    List<String> values = headers.apply("Authorization");
    return authenticate(values.isEmpty() ? null : values.getFirst());
  }

  /// Whether a request without credentials is let in: such an API must not be reachable from
  /// everywhere by accident.
  boolean open();
}
