package dev.pinfold.agent;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.InputStreamRequestContent;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;

/// The HTTP client for an IPFS daemon, over TCP, TLS or a Unix socket. It never uses a proxy.
/// Thread-safe; an interrupt cancels a call.
final class DaemonHttp implements AutoCloseable {

  /// The prefix of a Unix socket address, as in Kubo's `Addresses.API`.
  private static final String UNIX = "/unix/";

  /// Each running pin occupies a connection, and must never wait for one.
  private static final int CONNECTIONS_MAX = 10_000;

  /// A batch of CIDs is sent in the request line.
  private static final int REQUEST_HEAD_BYTES_MAX = 256 << 10;

  private static final int THREADS_MAX = 8;

  /// The buffer size for uploads.
  private static final int PIECE_BYTES = 1 << 14;

  private static final Duration IDLE = Duration.ofSeconds(30);

  /// A request body.
  record Upload(String contentType, InputStream body) {}

  private final String base;
  private final @Nullable Transport transport;
  private final @Nullable String authorization;
  private final HttpClient client;

  /// @param api an `http` or `https` URL, or `/unix/` followed by a socket path
  /// @param authorization the value of the `Authorization` header
  DaemonHttp(URI api, @Nullable String authorization, Duration connect) {
    String address = api.toString().replaceAll("/+$", "");
    if (address.startsWith(UNIX)) {
      this.base = "http://localhost";
      this.transport = new Transport.TCPUnix(Path.of(api.getPath().substring(UNIX.length() - 1)));
    } else {
      this.base = address;
      this.transport = null;
    }
    this.authorization = authorization;
    this.client = client(connect);
    try {
      client.start();
      // Compressed responses are not decoded, because some are forwarded to clients.
      client.getContentDecoderFactories().clear();
    } catch (Exception e) {
      throw new IllegalStateException("cannot start the HTTP client", e);
    }
  }

  private static HttpClient client(Duration connect) {
    HttpClient client = new HttpClient();
    QueuedThreadPool threads = new QueuedThreadPool(THREADS_MAX, 1);
    threads.setName("pinfold-ipfs");
    threads.setDaemon(true);
    threads.setReservedThreads(0);
    threads.setVirtualThreadsExecutor(
        Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("pinfold-ipfs-", 0).factory()));
    client.setExecutor(threads);
    SslContextFactory.Client tls = new SslContextFactory.Client();
    try {
      tls.setSslContext(SSLContext.getDefault());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM does not support TLS", e);
    }
    client.setSslContextFactory(tls);
    client.setConnectTimeout(connect.toMillis());
    client.setIdleTimeout(IDLE.toMillis());
    client.setMaxConnectionsPerDestination(CONNECTIONS_MAX);
    client.setMaxRequestsQueuedPerDestination(CONNECTIONS_MAX);
    client.setMaxRequestHeadersSize(REQUEST_HEAD_BYTES_MAX);
    client.setFollowRedirects(false);
    client.setHttpCookieStore(new HttpCookieStore.Empty());
    client.setUserAgentField(new HttpField(HttpHeader.USER_AGENT, "pinfold"));
    return client;
  }

  /// Sends a request and waits for the response headers.
  ///
  /// An idempotent request is retried once if its connection closes before the response starts,
  /// because the daemon may just have closed an idle connection.
  ///
  /// @throws HttpTimeoutException if the deadline passes
  /// @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
  DaemonResponse send(RpcCall call, @Nullable Upload upload, Deadline deadline) throws IOException {
    try {
      return sendOnce(call, upload, deadline);
    } catch (ConnectException | HttpTimeoutException | InterruptedIOException e) {
      throw e;
    } catch (IOException first) {
      if (upload != null || !call.repeatable()) {
        throw first;
      }
      try {
        return sendOnce(call, null, deadline);
      } catch (IOException second) {
        second.addSuppressed(first);
        throw second;
      }
    }
  }

  private DaemonResponse sendOnce(RpcCall call, @Nullable Upload upload, Deadline deadline)
      throws IOException {
    Request request = request(HttpMethod.POST.asString(), call.path());
    String secret = authorization;
    if (secret != null) {
      request.headers(headers -> headers.put(HttpHeader.AUTHORIZATION, secret));
    }
    if (upload != null) {
      request.body(new Content(upload.contentType(), upload.body(), -1));
    }
    return send(request, deadline, () -> false);
  }

  /// Forwards a client's request unchanged. While waiting for the response, the deadline is
  /// extended for as long as the client is still waiting.
  ///
  /// @throws HttpTimeoutException if the deadline passes and the client is no longer waiting
  /// @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
  DaemonResponse pass(
      String method,
      String target,
      List<KuboPassage.Field> fields,
      KuboPassage.@Nullable Body body,
      Deadline deadline,
      BooleanSupplier wanted)
      throws IOException {
    Request request = request(method, target);
    request.headers(
        headers -> {
          // Replace the default User-Agent: Kubo reads only the first one, to recognize browsers.
          fields.forEach(field -> headers.remove(field.name()));
          fields.forEach(field -> headers.add(field.name(), field.value()));
        });
    if (body != null) {
      request.body(new Content(null, body.content(), body.length()));
    }
    return send(request, deadline, wanted);
  }

  private Request request(String method, String target) {
    Request request =
        client
            .newRequest(URI.create(base + target))
            .method(method)
            .idleTimeout(0, TimeUnit.MILLISECONDS);
    return transport == null ? request : request.transport(transport);
  }

  private DaemonResponse send(Request request, Deadline deadline, BooleanSupplier wanted)
      throws IOException {
    boolean uploads = request.getBody() != null;
    DaemonResponse answer = new DaemonResponse(request, deadline, uploads);
    if (uploads) {
      // Sending blocks on the request body, so this thread stays free to read the response.
      Thread.ofVirtual().name("pinfold-ipfs-upload").start(() -> request.send(answer));
    } else {
      request.send(answer);
    }
    try {
      answer.awaitHead(wanted);
      return answer;
    } catch (TimeoutException e) {
      answer.close();
      throw (IOException) new HttpTimeoutException("timed out waiting for a response").initCause(e);
    } catch (InterruptedException e) {
      answer.close();
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("interrupted").initCause(e);
    } catch (ExecutionException e) {
      throw failure(e.getCause());
    }
  }

  /// A streaming request body.
  private final class Content extends InputStreamRequestContent {

    private final long length;

    /// @param length -1 if it is not known
    Content(@Nullable String contentType, InputStream body, long length) {
      super(
          contentType,
          body,
          new ByteBufferPool.Sized(client.getByteBufferPool(), false, PIECE_BYTES));
      this.length = length;
    }

    @Override
    public long getLength() {
      return length;
    }
  }

  private static IOException failure(@Nullable Throwable cause) {
    return switch (cause) {
      case SocketTimeoutException timeout -> {
        IOException late = new ConnectException("connection timed out");
        late.initCause(timeout);
        yield late;
      }
      case IOException io -> io;
      case null, default -> new IOException("the request could not be sent", cause);
    };
  }

  @Override
  public void close() {
    try {
      client.stop();
    } catch (Exception e) {
      throw new IllegalStateException("cannot stop the HTTP client", e);
    }
  }
}
