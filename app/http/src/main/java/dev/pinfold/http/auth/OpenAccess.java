package dev.pinfold.http.auth;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Accepts requests without credentials as one principal. Credentials that a request presents are
/// validated and applied, so that its changes are not attributed to that principal by mistake.
///
/// @param anonymous the principal of requests without credentials
/// @param credentials validates credentials; null if the API has no users
/// @param placeholder selects the `Authorization` headers that count as absent if they are invalid
public record OpenAccess(
    Principal anonymous, @Nullable Authenticator credentials, Predicate<String> placeholder)
    implements Authenticator {

  private static final Authentication NO_USERS =
      new Authentication.Refused(
          "unauthorized: this API has no users; send no credentials, or set cluster.credentials",
          new Challenges(PasswordAuthenticator.CLUSTER_REALM).wrongToken().challenges());

  /// Creates an authenticator that rejects all credentials.
  public OpenAccess(Principal anonymous) {
    this(anonymous, null, _ -> false);
  }

  @Override
  public Authentication authenticate(@Nullable String authorization) {
    if (authorization == null) {
      return new Authentication.Granted(anonymous, true);
    }
    Authentication result =
        credentials == null ? NO_USERS : credentials.authenticate(authorization);
    return result instanceof Authentication.Refused && placeholder.test(authorization)
        ? authenticate(null)
        : result;
  }

  @Override
  public Authentication ofRequest(Function<String, List<String>> headers) {
    // The key alone identifies a session whose cookie has expired.
    return credentials != null && !headers.apply(SessionCookie.KEY_HEADER).isEmpty()
        ? credentials.ofRequest(headers)
        : Authenticator.super.ofRequest(headers);
  }

  @Override
  public boolean open() {
    return true;
  }
}
