package dev.pinfold.http.auth;

import org.jspecify.annotations.Nullable;

/// Accepts every request as the same principal and ignores any credentials.
/// @param principal the principal of all requests
public record OpenAccess(Principal principal) implements Authenticator {

  @Override
  public Authentication authenticate(@Nullable String authorization) {
    return new Authentication.Granted(principal);
  }

  @Override
  public boolean open() {
    return true;
  }
}
