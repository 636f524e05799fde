package dev.pinfold.feeds;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.tls.PemContext;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Calls a system over HTTP, within bounds of time and size. Follows no redirect, so credentials go
/// to one address only.
///
/// Safe for use by many threads.
public final class HttpLink implements AutoCloseable {
  private static final int ANSWER_BYTES_MAX = 256 << 20;
  private static final int REASON_BYTES_MAX = 500;

  private final Remote remote;
  private final HttpClient client;

  /// @throws dev.pinfold.base.ProblemException `unusable_tls_files`
  public HttpLink(Remote remote) {
    this.remote = remote;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Remote.CONNECTING);
    if (remote.authorities() != null) {
      builder.sslContext(PemContext.of(null, null, remote.authorities()));
    }
    this.client = builder.build();
  }

  /// Makes a call, whatever its status.
  ///
  /// @param path with its query, behind that of the address
  public HttpResponse<byte[]> call(String method, String path, String type, byte[] body)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(remote.url().toString().replaceFirst("/+$", "") + path))
            .header("Content-Type", type)
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    if (remote.user() != null) {
      String both = remote.user() + ":" + Objects.requireNonNullElse(remote.secret(), "");
      request.header(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(both.getBytes(UTF_8)));
    } else if (remote.secret() != null) {
      request.header("Authorization", "ApiKey " + remote.secret());
    }
    // The client's own time limit ends with the head of an answer.
    Future<HttpResponse<byte[]>> answer =
        client.sendAsync(
            request.build(),
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofByteArray(), ANSWER_BYTES_MAX));
    try {
      return answer.get(Remote.CALLING.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("a call of " + remote + " was broken off", e);
    } catch (TimeoutException e) {
      throw new IOException(
          remote + " has not answered within " + Remote.CALLING.toSeconds() + " s", e);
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

  /// The body of an answer of success.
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

  /// An answer of failure in words.
  public String reason(HttpResponse<byte[]> answer) {
    byte[] body = answer.body();
    return remote
        + " answers "
        + answer.statusCode()
        + " "
        + new String(body, 0, Math.min(body.length, REASON_BYTES_MAX), UTF_8).strip();
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
