package dev.pinfold.agent;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The HTTP client for the server. A call waits for the response headers until its deadline passes
/// or it is interrupted.
///
/// Requests must be idempotent. A request is retried once if its connection closes before the
/// response starts, because the server may just have closed an idle connection.
final class ServerHttp implements AutoCloseable {

  private final HttpClient client;

  /// Uses the JVM's proxy settings.
  ///
  /// @param tls the TLS context; null to use the JVM's trust store
  ServerHttp(Duration connect, @Nullable SSLContext tls) {
    HttpClient.Builder builder = HttpClient.newBuilder();
    if (tls != null) {
      builder.sslContext(tls);
    }
    client =
        builder
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .executor(Executors.newVirtualThreadPerTaskExecutor())
            .connectTimeout(connect)
            .build();
  }

  /// Sends a request. The caller must read and close the response body.
  ///
  /// @throws HttpTimeoutException if the deadline passes
  /// @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
  HttpResponse<TimedBody> send(HttpRequest request, Deadline deadline) throws IOException {
    try {
      return sendOnce(request, deadline);
    } catch (ConnectException | HttpTimeoutException | InterruptedIOException e) {
      throw e;
    } catch (IOException first) {
      try {
        return sendOnce(request, deadline);
      } catch (IOException second) {
        second.addSuppressed(first);
        throw second;
      }
    }
  }

  private HttpResponse<TimedBody> sendOnce(HttpRequest request, Deadline deadline)
      throws IOException {
    CompletableFuture<HttpResponse<TimedBody>> answer =
        client.sendAsync(request, _ -> new TimedBody(deadline));
    try {
      return answer.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      answer.cancel(true);
      throw (IOException) new HttpTimeoutException("timed out waiting for a response").initCause(e);
    } catch (InterruptedException e) {
      answer.cancel(true);
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("interrupted").initCause(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException io) {
        throw io;
      }
      throw new IOException("the request could not be sent", e.getCause());
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
