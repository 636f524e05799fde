package dev.pinfold.node.listen;

import dev.pinfold.http.auth.Authentication;
import dev.pinfold.http.auth.Authenticator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An authenticator that is replaced when the configuration is reloaded.
/// Thread-safe.
final class ConfiguredUsers implements Authenticator {

  private volatile Authenticator current;

  ConfiguredUsers(Authenticator first) {
    current = first;
  }

  /// Uses the given authenticator for all later requests.
  void replace(Authenticator others) {
    current = others;
  }

  @Override
  public Authentication authenticate(@Nullable String authorization) {
    return current.authenticate(authorization);
  }

  @Override
  public Authentication ofRequest(Function<String, List<String>> headers) {
    return current.ofRequest(headers);
  }

  @Override
  public boolean open() {
    return current.open();
  }
}
