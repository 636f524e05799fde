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

/// The HTTP connections to an IPFS daemon: over TCP, TLS or a Unix socket, never through a proxy.
/// Safe for use by several threads; an interrupt ends a call.
final class DaemonHttp implements AutoCloseable {

  /// What a Unix socket's address begins with, as in Kubo's `Addresses.API`.
  private static final String UNIX = "/unix/";

  /// Each pin that runs takes a connection, and none may have to wait for another.
  private static final int CONNECTIONS_MAX = 10_000;

  /// A batch of CIDs is sent in the request line.
  private static final int REQUEST_HEAD_BYTES_MAX = 256 << 10;

  private static final int THREADS_MAX = 8;

  /// What is read of an upload at once.
  private static final int PIECE_BYTES = 1 << 14;

  private static final Duration IDLE = Duration.ofSeconds(30);

  /// A body to send.
  record Upload(String contentType, InputStream body) {}

  private final String base;
  private final @Nullable Transport transport;
  private final @Nullable String authorization;
  private final HttpClient client;

  /// @param api an `http` or `https` URL, or `/unix/` and the path of a socket
  /// @param authorization value of that header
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
      // What is packed stays so: some of it is for others.
      client.getContentDecoderFactories().clear();
    } catch (Exception e) {
      throw new IllegalStateException("the HTTP client does not start", e);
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
      throw new IllegalStateException("the JVM has no TLS", e);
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

  /// Sends a request and waits for the head of its answer.
  ///
  /// A repeatable one whose connection ends before the answer begins is sent once more, since the
  /// daemon may just have closed a kept connection.
  ///
  /// @throws HttpTimeoutException if the deadline passes
  /// @throws InterruptedIOException if the thread is interrupted; its flag stays set
  DaemonAnswer send(RpcCall call, @Nullable Upload upload, Deadline deadline) throws IOException {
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

  private DaemonAnswer sendOnce(RpcCall call, @Nullable Upload upload, Deadline deadline)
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

  /// Sends a request of somebody else as it is. Each time that the deadline passes before the
  /// answer begins, it is put off if the answer is still wanted.
  ///
  /// @throws HttpTimeoutException if it is not
  /// @throws InterruptedIOException if the thread is interrupted; its flag stays set
  DaemonAnswer pass(
      String method,
      String target,
      List<KuboPassage.Field> fields,
      KuboPassage.@Nullable Body body,
      Deadline deadline,
      BooleanSupplier wanted)
      throws IOException {
    Request request = request(method, target);
    request.headers(headers -> fields.forEach(field -> headers.add(field.name(), field.value())));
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

  private DaemonAnswer send(Request request, Deadline deadline, BooleanSupplier wanted)
      throws IOException {
    boolean uploads = request.getBody() != null;
    DaemonAnswer answer = new DaemonAnswer(request, deadline, uploads);
    if (uploads) {
      // Sending blocks while the body is read; what the daemon answers meanwhile is read here.
      Thread.ofVirtual().name("pinfold-ipfs-upload").start(() -> request.send(answer));
    } else {
      request.send(answer);
    }
    try {
      answer.awaitHead(wanted);
      return answer;
    } catch (TimeoutException e) {
      answer.close();
      throw (IOException) new HttpTimeoutException("no answer in time").initCause(e);
    } catch (InterruptedException e) {
      answer.close();
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("interrupted").initCause(e);
    } catch (ExecutionException e) {
      throw failure(e.getCause());
    }
  }

  /// A body that is read while it is sent.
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
        IOException late = new ConnectException("no connection in time");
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
      throw new IllegalStateException("the HTTP client does not stop", e);
    }
  }
}
