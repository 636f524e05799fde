package dev.pinfold.node.doctor;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.TlsConfig;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Sends single HTTP requests with a short timeout.
/// @param timeoutMillis applies separately to connecting and to reading
record HttpProbe(int timeoutMillis) {

  /// An HTTP response.
  /// @param date the server's time, to the second; null without a `Date` header
  record Answer(int status, @Nullable Instant date, byte[] body) {

    boolean isGood() {
      return status >= 200 && status < 300;
    }
  }

  /// Sends a GET request to a local listener.
  /// @param token the bearer token; null to send no credentials
  /// @param bytesMax the maximum number of body bytes to read from a successful response
  Answer ask(Endpoint listener, String path, @Nullable String token, int bytesMax)
      throws IOException {
    TlsConfig tls = listener.tls();
    String address =
        new ListenAddress(reachable(listener.listen()), listener.listen().port()).toString();
    return ask(
        URI.create((tls == null ? "http://" : "https://") + address + path),
        tls == null ? null : tls.certificateFile(),
        token == null ? null : new Secret("Bearer " + token),
        bytesMax);
  }

  /// Returns a host at which a local listener is reachable.
  private static String reachable(ListenAddress listen) throws UnknownHostException {
    InetAddress address = InetAddress.getByName(listen.host());
    if (!address.isAnyLocalAddress()) {
      return listen.host();
    }
    return address.getAddress().length == 4 ? "127.0.0.1" : "::1";
  }

  /// @param certificate a PEM file with the certificate to trust, regardless of host name; null to
  ///     use the JVM's trust store
  /// @param authorization the `Authorization` header; null to omit it
  private Answer ask(
      URI uri, @Nullable Path certificate, @Nullable Secret authorization, int bytesMax)
      throws IOException {
    Duration timeout = Duration.ofMillis(timeoutMillis);
    // A listener is reached at a local address that its certificate need not list.
    try (HttpEndpoint endpoint =
        certificate == null
            ? new HttpEndpoint(uri, timeout, null)
            : new HttpEndpoint(
                uri, timeout, trusting(certificate), HttpEndpoint.Option.ANY_HOST_NAME)) {
      Request request =
          new Request("GET", uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery())
              .with(RequestPermit.WAIT, "true")
              .with("Authorization", authorization == null ? null : authorization.text());
      Response response = endpoint.send(request, Deadline.idle(timeout));
      byte[] body = response.readNBytes(response.status() == 200 ? bytesMax : 0);
      return new Answer(response.status(), response.date(), body);
    }
  }

  private static SSLContext trusting(Path certificate) throws IOException {
    try {
      return PemContext.of(null, null, certificate);
    } catch (ProblemException e) {
      throw new IOException("cannot read the certificate " + certificate, e);
    }
  }
}
