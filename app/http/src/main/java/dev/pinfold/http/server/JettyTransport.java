package dev.pinfold.http.server;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable;
import org.jspecify.annotations.Nullable;

/// Implements [Transport] with blocking calls on a Jetty request.
final class JettyTransport implements Transport {

  /// The size of one write. The write timeout applies to each.
  private static final int WRITE_BYTES = 1 << 20;

  private static final long DISCARD_BYTES_MAX = 32L << 20;
  private static final Duration DISCARD_TIME_MAX = Duration.ofSeconds(2);

  private final Request request;
  private final Response response;
  private final ListenerConfig config;
  private final TimedConnection connection;
  private final Semaphore readable = new Semaphore(0);

  /// Serializes a proxy's body reader with the thread that discards the rest of the body.
  private final ReentrantLock reading = new ReentrantLock();
  private final HttpFields.Mutable trailers = HttpFields.build();
  private volatile @Nullable ProblemException gone;
  private volatile boolean begun;
  private boolean ended;
  private boolean unreadable;

  /* Guarded by the read lock. */
  private long bytesRead;
  private boolean bodyEnded;

  /// Guards `ending`.
  private final Object probing = new Object();

  /// Set before the last write, after which the connection belongs to the next request.
  private boolean ending;

  private long bytesSent;
  private @Nullable String trailerName;

  JettyTransport(
      Request request, Response response, ListenerConfig config, TimedConnection connection) {
    this.connection = connection;
    this.request = request;
    this.response = response;
    this.config = config;
  }

  @Override
  public String method() {
    return request.getMethod();
  }

  @Override
  public String rawPath() {
    String path = request.getHttpURI().getPath();
    return path == null || path.isEmpty() ? "/" : path;
  }

  @Override
  public @Nullable String rawQuery() {
    return request.getHttpURI().getQuery();
  }

  @Override
  public @Nullable String header(String name) {
    return request.getHeaders().get(name);
  }

  @Override
  public List<String> headers(String name) {
    return request.getHeaders().getValuesList(name);
  }

  @Override
  public List<Header> requestHeaders() {
    return request.getHeaders().stream()
        .map(field -> new Header(field.getName(), Objects.requireNonNullElse(field.getValue(), "")))
        .toList();
  }

  @Override
  public String remoteAddress() {
    return Request.getRemoteAddr(request) + ":" + Request.getRemotePort(request);
  }

  @Override
  public int bodyBytesMax() {
    return config.limits().bodyBytes();
  }

  @Override
  public Duration readTimeout() {
    return config.timeouts().read();
  }

  @Override
  public long contentLength() {
    return request.getLength();
  }

  @Override
  public @Nullable ByteBuffer read(long deadlineNanos) {
    try {
      if (!reading.tryLock(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw tooSlow();
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    try {
      return readAlone(deadlineNanos);
    } finally {
      reading.unlock();
    }
  }

  private @Nullable ByteBuffer readAlone(long deadlineNanos) {
    while (true) {
      throwIfGone();
      Content.Chunk chunk = request.read();
      if (chunk == null) {
        request.demand(Invocable.from(Invocable.InvocationType.NON_BLOCKING, readable::release));
        awaitReadable(deadlineNanos);
      } else if (Content.Chunk.isFailure(chunk)) {
        throw failed(chunk.getFailure());
      } else if (chunk.hasRemaining()) {
        ByteBuffer bytes = ByteBuffer.allocate(chunk.remaining());
        bytes.put(chunk.getByteBuffer()).flip();
        chunk.release();
        bytesRead += bytes.remaining();
        return bytes;
      } else {
        boolean last = chunk.isLast();
        chunk.release();
        if (last) {
          bodyEnded = true;
          return null;
        }
      }
    }
  }

  private void awaitReadable(long deadlineNanos) {
    // Measure from the start of the read, not the last byte, so that a trickle counts as slow.
    connection.waitsSince(deadlineNanos - config.timeouts().read().toNanos());
    try {
      if (!readable.tryAcquire(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw tooSlow();
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    } finally {
      connection.waitsNoMore();
    }
  }

  private static ProblemException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new ProblemException(
        Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The request was interrupted."),
        cause);
  }

  private RuntimeException failed(Throwable failure) {
    unreadable = true;
    if (failure instanceof TimeoutException) {
      return tooSlow();
    }
    // Jetty uses the same exception for an invalid chunk and for a truncated body.
    boolean hasGone = connection.getEndPoint().isInputShutdown();
    if (!hasGone && failure instanceof HttpException) {
      return Failure.of(400, ErrorCodes.MALFORMED_BODY, "The request body is malformed.").raise();
    }
    return goneBecause(failure);
  }

  private FailureException tooSlow() {
    unreadable = true;
    return Failure.bodyTooSlow().raise();
  }

  private ProblemException goneBecause(Throwable cause) {
    ProblemException problem =
        new ProblemException(
            Problem.of(Problem.Kind.CANCELLED, CLIENT_GONE, "The client disconnected."), cause);
    gone = problem;
    return problem;
  }

  private void throwIfGone() {
    ProblemException problem = gone;
    if (problem != null) {
      throw problem;
    }
  }

  @Override
  public void setHeader(String name, String value) {
    response.getHeaders().put(name, value);
  }

  @Override
  public void addHeader(String name, String value) {
    response.getHeaders().add(name, value);
  }

  @Override
  public void answer(int status, byte @Nullable [] body) {
    start(status);
    discardRest();
    int length = body == null ? 0 : body.length;
    if (status != 204) {
      response.getHeaders().put(HttpHeader.CONTENT_LENGTH, length);
    }
    if (body == null || length == 0 || status == 304 || request.getMethod().equals("HEAD")) {
      send(true, new byte[0], 0, 0);
    } else {
      send(true, body, 0, length);
      bytesSent = length;
    }
    ended = true;
  }

  /// Discards the unread request body, up to a limit. Closing a connection with unread bytes resets
  /// it, and the client may then lose the response.
  private void discardRest() {
    HttpFields headers = request.getHeaders();

    // A client that is waiting for 100 Continue has not sent its body yet.
    if (!hasBody() || unreadable || headers.contains(HttpHeader.EXPECT)) {
      return;
    }
    long deadlineNanos = System.nanoTime() + DISCARD_TIME_MAX.toNanos();
    long discarded = 0;
    try {
      for (ByteBuffer part = read(deadlineNanos);
          part != null && discarded < DISCARD_BYTES_MAX;
          part = read(deadlineNanos)) {
        discarded += part.remaining();
      }
    } catch (FailureException e) {
      // The body is slow or malformed. Send the response anyway.
    }
  }

  private void start(int status) {
    if (begun) {
      throw new IllegalStateException("The response has already started");
    }
    begun = true;
    response.setStatus(status);
  }

  @Override
  public void begin(int status, @Nullable String name) {
    start(status);
    trailerName = name;
    if (request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1
        && !response.getHeaders().contains(HttpHeader.CONTENT_LENGTH)) {
      // After `Connection: close`, Jetty would send no chunks, and an abort would look like the
      // end.
      response.getHeaders().put(HttpHeader.TRANSFER_ENCODING, "chunked");
    }
    if (name != null && hasTrailers()) {
      response.getHeaders().put(HttpHeader.TRAILER, name);
      response.setTrailersSupplier(() -> trailers);
    }
  }

  /// Returns whether the client supports trailers. Java's HTTP client rejects them since 25.0.5 and
  /// ignored them before.
  private boolean hasTrailers() {
    String agent = request.getHeaders().get(HttpHeader.USER_AGENT);
    return request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_1_0
        && (agent == null || !agent.startsWith("Java-http-client/"));
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    send(false, bytes, offset, length);
    bytesSent += length;
  }

  @Override
  public void end(byte[] bytes, int offset, int length, String trailerValue) {
    if (!hasTrailers() && !trailerValue.isEmpty()) {
      write(bytes, offset, length);
      abort();
      return;
    }
    String name = trailerName;
    if (name != null) {
      trailers.put(name, trailerValue);
    }
    send(true, bytes, offset, length);
    bytesSent += length;
    ended = true;
  }

  private void send(boolean last, byte[] bytes, int offset, int length) {
    int from = offset;
    int left = length;
    while (left > WRITE_BYTES) {
      sendPart(false, ByteBuffer.wrap(bytes, from, WRITE_BYTES));
      from += WRITE_BYTES;
      left -= WRITE_BYTES;
    }
    sendPart(last, ByteBuffer.wrap(bytes, from, left));
  }

  private void sendPart(boolean last, ByteBuffer bytes) {
    throwIfGone();
    if (last) {
      synchronized (probing) {
        ending = true;
      }
    }
    Callback.Completable sent = new Callback.Completable();
    connection.waitsSince(System.nanoTime());
    response.write(last, bytes, sent);
    try {
      sent.get(config.timeouts().write().toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      abort();
      throw goneBecause(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException || e.getCause() instanceof TimeoutException) {
        throw goneBecause(e.getCause());
      }
      throw new IllegalStateException("Cannot send the response", e.getCause());
    } catch (InterruptedException e) {
      abort();
      Thread.currentThread().interrupt();
      throw goneBecause(e);
    } finally {
      connection.waitsNoMore();
    }
  }

  @Override
  public boolean clientGone() {
    if (gone != null) {
      return true;
    }
    if (!reading.tryLock()) {
      return false;
    }
    try {
      synchronized (probing) {
        return !ending
            && (bodyEnded || !hasBody() || bytesRead == request.getLength())
            && connection.isClosedByClient();
      }
    } finally {
      reading.unlock();
    }
  }

  private boolean hasBody() {
    return request.getLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
  }

  @Override
  public boolean begun() {
    return begun;
  }

  @Override
  public boolean ended() {
    return ended;
  }

  @Override
  public void abort() {
    begun = true;
    connection.getEndPoint().close();
  }

  @Override
  public long bytesSent() {
    return bytesSent;
  }
}
