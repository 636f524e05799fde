package dev.pinfold.cli.command;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Map;

/// The option that lets a command send credentials to another machine without TLS.
public final class PlaintextOption {

  public static final String NAME = "--plaintext";
  public static final String VARIABLE = "PINFOLD_PLAINTEXT";
  public static final String DESCRIPTION =
      "Allow sending credentials to another machine over plain HTTP.";

  private PlaintextOption() {}

  /// Rejects a server to which credentials would cross a network without TLS.
  ///
  /// @param given whether the command line has the option
  /// @param environment the variables, of which [#VARIABLE] can replace the option
  /// @throws ProblemException `plaintext_credentials`
  public static void check(URI server, boolean given, Map<String, String> environment) {
    if (given
        || "true".equals(environment.get(VARIABLE))
        || "https".equalsIgnoreCase(server.getScheme())
        || isThisMachine(server.getHost())) {
      return;
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.PLAINTEXT_CREDENTIALS,
                "credentials are not sent to " + server + " without TLS")
            .with(
                NextStep.DETAIL,
                "use an https:// address; if the server has no TLS, pass --plaintext or set"
                    + " PINFOLD_PLAINTEXT=true"));
  }

  private static boolean isThisMachine(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (!address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null) {
          return false;
        }
      }
      return true;
    } catch (UnknownHostException | SocketException _) {
      // The name may later resolve to any address.
      return false;
    }
  }
}
