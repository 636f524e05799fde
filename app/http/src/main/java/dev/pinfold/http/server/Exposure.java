package dev.pinfold.http.server;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Api;
import java.net.InetAddress;
import java.net.UnknownHostException;

/// The addresses on which an unauthenticated API may listen.
public enum Exposure {
  /// Loopback addresses only.
  LOOPBACK_ONLY,
  /// Any address, because the operator has explicitly allowed it.
  ANYWHERE;

  /// Rejects an unauthenticated listener that other machines could reach.
  /// @throws ProblemException `open_listener` or `unknown_host`
  public void check(ListenerConfig config, Api api) {
    if (this == ANYWHERE || !api.open() || isLoopback(config.host())) {
      return;
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.OPEN_LISTENER,
                "A listener on a non-loopback address has no authentication. Configure"
                    + " credentials, bind it to 127.0.0.1, or set open-to-network.")
            .with("listener", config.name())
            .with("host", config.host()));
  }

  private static boolean isLoopback(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (!address.isLoopbackAddress()) {
          return false;
        }
      }
      return true;
    } catch (UnknownHostException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.UNKNOWN_HOST,
                  "Cannot resolve the host to listen on.")
              .with("host", host),
          e);
    }
  }
}
