package dev.pinfold.agent;

import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Forwards clients' requests to an IPFS daemon and streams its responses back unchanged.
/// Thread-safe; an interrupt cancels a call.
public final class KuboPassage implements AutoCloseable {

  /// The interval at which an idle call checks whether its client is still waiting.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /// An HTTP header.
  public record Field(String name, String value) {}

  /// A request body.
  ///
  /// @param length -1 if it is not known
  public record Body(InputStream content, long length) {}

  private final URI api;
  private final DaemonHttp http;

  /// @param api for example `http://127.0.0.1:5001`, or `/unix/run/ipfs.sock` for a Unix socket
  public KuboPassage(URI api, Duration connect) {
    this.api = api;
    // Clients send their own credentials.
    this.http = new DaemonHttp(api, null, connect);
  }

  /// Sends a request and waits for the response headers.
  ///
  /// @param target the encoded path and query
  /// @param wanted polled while the daemon sends nothing; `false` cancels the call
  /// @throws ProblemException `daemon_unreachable`, `daemon_call_cancelled` or `invalid_target`
  public Answer send(
      String method,
      String target,
      List<Field> fields,
      @Nullable Body body,
      BooleanSupplier wanted) {
    Deadline deadline = Deadline.in(POLL_INTERVAL);
    try {
      return new Answer(
          http.pass(method, target, fields, body, deadline, wanted), deadline, wanted);
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(Kind.INVALID, "invalid_target", "The URI of the request is malformed.")
              .with("target", target),
          e);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private ProblemException failed(IOException failure) {
    if (failure instanceof InterruptedIOException || failure instanceof HttpTimeoutException) {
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

    private final DaemonResponse answer;
    private final Deadline deadline;
    private final BooleanSupplier wanted;
    private String streamError = "";

    private Answer(DaemonResponse answer, Deadline deadline, BooleanSupplier wanted) {
      this.answer = answer;
      this.deadline = deadline;
      this.wanted = wanted;
    }

    public int status() {
      return answer.status();
    }

    /// Returns the headers in the order in which the daemon sent them.
    public List<Field> fields() {
      return answer.fields();
    }

    /// Reads part of the body, and blocks until there is some or the call is cancelled.
    ///
    /// @return the number of bytes read, or -1 at the end
    /// @throws ProblemException if the connection fails or the call is cancelled
    public int read(byte[] into) {
      while (true) {
        deadline.extend();
        try {
          return answer.body().read(into, 0, into.length);
        } catch (HttpTimeoutException e) {
          if (!wanted.getAsBoolean()) {
            throw failed(e);
          }
        } catch (DaemonResponse.StreamErrorException e) {
          streamError = String.valueOf(e.getMessage());
          return -1;
        } catch (IOException e) {
          throw failed(e);
        }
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
