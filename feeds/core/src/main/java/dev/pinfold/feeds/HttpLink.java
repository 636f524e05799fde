package dev.pinfold.feeds;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.tls.PemContext;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// An HTTP client for a sink, with limits on time and response size. It does not follow redirects,
/// so credentials are sent to one address only.
///
/// Safe for use by many threads.
public final class HttpLink implements AutoCloseable {
  private static final int ANSWER_BYTES_MAX = 256 << 20;
  private static final int REASON_BYTES_MAX = 500;

  /// Authenticates requests. Must be thread-safe.
  @FunctionalInterface
  public interface Authorizer extends AutoCloseable {
    /// Returns the headers to add to a request.
    Map<String, String> headers(String method, URI uri, byte[] body) throws IOException;

    @Override
    default void close() {}

    /// Uses basic authentication, or an API key if there is a secret but no user.
    ///
    /// @param remotes supplies the current credentials for each request
    static Authorizer of(Supplier<Remote> remotes) {
      return (_, _, _) -> {
        Remote remote = remotes.get();
        if (remote.user() != null) {
          String both = remote.user() + ":" + Objects.requireNonNullElse(remote.secret(), "");
          return Map.of(
              "Authorization", "Basic " + Base64.getEncoder().encodeToString(both.getBytes(UTF_8)));
        }
        return remote.secret() == null
            ? Map.of()
            : Map.of("Authorization", "ApiKey " + remote.secret());
      };
    }
  }

  private final Remote remote;
  private final Authorizer authorizer;
  private final HttpClient client;

  /// @throws dev.pinfold.base.ProblemException `unusable_tls_files`
  public HttpLink(Remote remote) {
    this(remote, Authorizer.of(() -> remote));
  }

  /// @param authorizer used instead of the remote's credentials, and closed with this link
  /// @throws dev.pinfold.base.ProblemException `unusable_tls_files`
  public HttpLink(Remote remote, Authorizer authorizer) {
    this.remote = remote;
    this.authorizer = authorizer;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Remote.CONNECTING);
    if (remote.authorities() != null) {
      builder.sslContext(PemContext.of(null, null, remote.authorities()));
    }
    this.client = builder.build();
  }

  /// Sends a request and returns the response, whatever its status.
  ///
  /// @param path the path and query, appended to the base URL
  public HttpResponse<byte[]> call(String method, String path, String type, byte[] body)
      throws IOException {
    URI uri = URI.create(remote.url().toString().replaceFirst("/+$", "") + path);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .header("Content-Type", type)
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    authorizer.headers(method, uri, body).forEach(request::header);
    return send(request.build(), Remote.CALLING);
  }

  /// Sends a request as it is, without the remote's credentials, and returns the response.
  ///
  /// @param timeout covers the response body too, unlike the request's own timeout
  public HttpResponse<byte[]> send(HttpRequest request, Duration timeout) throws IOException {
    Future<HttpResponse<byte[]>> answer =
        client.sendAsync(
            request,
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofByteArray(), ANSWER_BYTES_MAX));
    try {
      return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the request to " + remote + " was interrupted", e);
    } catch (TimeoutException e) {
      throw new IOException(remote + " did not respond within " + timeout.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new IOException(
          remote
              + (e.getCause() instanceof ConnectException
                  ? " cannot be reached"
                  : ": " + e.getMessage()),
          e);
    } finally {
      answer.cancel(true);
    }
  }

  /// Returns the body of a successful response.
  ///
  /// @throws Copy.RefusedException if the request was too large
  public byte[] body(HttpResponse<byte[]> answer) throws IOException {
    if (answer.statusCode() == 413) {
      throw new Copy.RefusedException(reason(answer), null);
    }
    if (answer.statusCode() / 100 != 2) {
      throw new IOException(reason(answer));
    }
    return answer.body();
  }

  /// Describes an error response.
  public String reason(HttpResponse<byte[]> answer) {
    byte[] body = answer.body();
    return remote
        + " returned HTTP "
        + answer.statusCode()
        + " "
        + new String(body, 0, Math.min(body.length, REASON_BYTES_MAX), UTF_8).strip();
  }

  @Override
  public void close() {
    client.shutdownNow();
    authorizer.close();
  }
}
