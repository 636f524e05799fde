package dev.pinfold.http.auth;

import org.jspecify.annotations.Nullable;

/// Accepts the credentials of either of two authenticators. If both reject a request, the response
/// is that of `second`.
public record EitherAuthenticator(Authenticator first, Authenticator second)
    implements Authenticator {

  @Override
  public Authentication authenticate(@Nullable String authorization) {
    return first.authenticate(authorization) instanceof Authentication.Granted granted
        ? granted
        : second.authenticate(authorization);
  }

  @Override
  public boolean open() {
    return first.open() || second.open();
  }
}
