package dev.pinfold.http.proxy;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.PassedAnswer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The RPC API of the daemon behind the proxy. The server adds no credentials to these requests.
/// Thread-safe; an interrupt cancels a call.
public final class ProxiedDaemon implements AutoCloseable {

  /// The interval at which an idle call checks whether its client is still waiting.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final URI api;
  private final HttpEndpoint http;

  /// Creates a client for an HTTP URL, or for `/unix/` followed by the path of a socket.
  public ProxiedDaemon(URI api) {
    this.api = api;
    this.http = new HttpEndpoint(api, KuboTimeouts.DEFAULT.connect(), null);
  }

  /// Returns the origin of the pages that the daemon serves locally, such as
  /// `http://127.0.0.1:5001`.
  String origin() {
    int defaultPort = "https".equals(api.getScheme()) ? 443 : 80;
    return "http://127.0.0.1:" + (api.getPort() < 0 ? defaultPort : api.getPort());
  }

  /// Sends a request and waits for the response headers. The caller must close the response.
  ///
  /// @param wanted polled while the daemon sends nothing; `false` cancels the call
  /// @throws ProblemException `daemon_unreachable`, `daemon_call_cancelled` or `invalid_target`
  Answer call(Request request, BooleanSupplier wanted) {
    try {
      URI _ = URI.create("http://localhost" + request.target());
      return new Answer(http.send(request, Deadline.whileWanted(POLL_INTERVAL, wanted)));
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_TARGET,
                  "The URI of the request is malformed.")
              .with("target", request.target()),
          e);
    } catch (IOException e) {
      throw new ProblemException(DaemonProblem.ofConnection(api, e), e);
    }
  }

  /// A response of the daemon. Closing it aborts any transfer that is still in progress.
  final class Answer implements PassedAnswer, AutoCloseable {

    private final Response response;
    private String streamError = "";

    private Answer(Response response) {
      this.response = response;
    }

    @Override
    public int status() {
      return response.status();
    }

    @Override
    public List<Header> headers() {
      return response.headers().stream().map(one -> new Header(one.name(), one.value())).toList();
    }

    @Override
    public int read(byte[] into) {
      try {
        return response.read(into);
      } catch (Response.StreamErrorException e) {
        streamError = String.valueOf(e.getMessage());
        return -1;
      } catch (IOException e) {
        throw new ProblemException(DaemonProblem.ofConnection(api, e), e);
      }
    }

    @Override
    public String streamError() {
      return streamError;
    }

    @Override
    public void close() {
      response.close();
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
