package dev.pinfold.agent;

import dev.pinfold.agent.http.Deadline;
import dev.pinfold.agent.http.HttpEndpoint;
import dev.pinfold.agent.http.Request;
import dev.pinfold.agent.http.Response;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Forwards clients' requests to an IPFS daemon and streams its responses back unchanged.
/// Thread-safe; an interrupt cancels a call.
public final class KuboPassage implements AutoCloseable {

  /// The interval at which an idle call checks whether its client is still waiting.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final URI api;
  private final HttpEndpoint http;

  /// @param api for example `http://127.0.0.1:5001`, or `/unix/run/ipfs.sock` for a Unix socket
  public KuboPassage(URI api, Duration connect) {
    this.api = api;
    this.http = new HttpEndpoint(api, connect, null);
  }

  /// Sends a request and waits for the response headers.
  ///
  /// @param wanted polled while the daemon sends nothing; `false` cancels the call
  /// @throws ProblemException `daemon_unreachable`, `daemon_call_cancelled` or `invalid_target`
  public Answer send(Request request, BooleanSupplier wanted) {
    try {
      URI _ = URI.create("http://localhost" + request.target());
      return new Answer(http.send(request, Deadline.whileWanted(POLL_INTERVAL, wanted)));
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(Kind.INVALID, "invalid_target", "The URI of the request is malformed.")
              .with("target", request.target()),
          e);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private ProblemException failed(IOException failure) {
    if (failure instanceof InterruptedIOException) {
      return new ProblemException(
          Problem.of(Kind.CANCELLED, "daemon_call_cancelled", "The IPFS call was cancelled."),
          failure);
    }
    String cause = failure.getMessage();
    return new ProblemException(
        Problem.of(
                Kind.UNAVAILABLE,
                DaemonProblem.UNREACHABLE,
                "The connection to the IPFS daemon failed.")
            .with("address", api)
            .with("cause", cause == null ? failure.getClass().getSimpleName() : cause),
        failure);
  }

  /// A response whose body has not been read yet. Not thread-safe.
  public final class Answer implements AutoCloseable {

    private final Response answer;
    private String streamError = "";

    private Answer(Response answer) {
      this.answer = answer;
    }

    public int status() {
      return answer.status();
    }

    /// Returns the headers in the order in which the daemon sent them.
    public List<Request.Header> headers() {
      return answer.headers();
    }

    /// Reads part of the body, and blocks until there is some or the call is cancelled.
    ///
    /// @return the number of bytes read, or -1 at the end
    /// @throws ProblemException if the connection fails or the call is cancelled
    public int read(byte[] into) {
      try {
        return answer.read(into, 0, into.length);
      } catch (Response.StreamErrorException e) {
        streamError = String.valueOf(e.getMessage());
        return -1;
      } catch (IOException e) {
        throw failed(e);
      }
    }

    /// Returns the error in the response trailer, or an empty string.
    public String streamError() {
      return streamError;
    }

    /// Aborts any transfer that is still in progress.
    @Override
    public void close() {
      answer.close();
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
