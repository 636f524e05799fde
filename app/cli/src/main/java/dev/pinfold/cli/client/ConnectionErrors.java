package dev.pinfold.cli.client;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.TlsFailure;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.content.http.Response.TlsRequiredException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;

/// Converts connection failures to problems with a cause and a hint.
final class ConnectionErrors {

  private ConnectionErrors() {}

  static ProblemException of(Access access, IOException e) {
    URI base = access.base();
    String named =
        access.profile().isEmpty()
            ? access.api().option() + " or " + access.api().variable()
            : "the profile " + access.profile() + " or " + access.api().option();
    boolean wantsTls = e instanceof TlsRequiredException;
    TlsFailure tls = TlsFailure.of(e);
    String why;
    String next;
    if (wantsTls || tls == TlsFailure.PLAIN) {
      String scheme = wantsTls ? "https:" : "http:";
      why = wantsTls ? "the server requires TLS" : TlsFailure.PLAIN.words();
      next =
          "use " + access.api().option() + " " + base.toString().replaceFirst("^https?:", scheme);
    } else if (tls != null) {
      why = tls == TlsFailure.OTHER ? tls.words() + ": " + e.getMessage() : tls.words();
      next =
          switch (tls) {
            case UNTRUSTED -> "pass the CA certificate with --ca FILE or PINFOLD_CA";
            case OTHER_NAME -> "use a host name from the server's certificate in " + named;
            default -> "run pinfold doctor on the server to check its certificates";
          };
    } else {
      why =
          switch (e) {
            case ConnectException _ when e.getCause() instanceof SocketTimeoutException ->
                "timed out";
            case ConnectException _ -> "connection refused";
            case UnknownHostException _ -> "unknown host";
            case NoRouteToHostException _ -> "no route to host";
            case SocketTimeoutException _ -> "timed out";
            default -> String.valueOf(e.getMessage());
          };
      next =
          why.equals("connection refused")
              ? "start a server with pinfold serve, or set its address with " + named
              : "check the address in " + named;
    }
    return new ProblemException(
        Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.SERVER_UNREACHABLE,
                "cannot reach the server at " + base + ": " + why)
            .with(NextStep.DETAIL, next),
        e);
  }
}
