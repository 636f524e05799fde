package dev.pinfold.gateway;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable;
import org.jspecify.annotations.Nullable;

/// The response to one reader, with blocking writes that have a timeout and are metered.
final class Reply {

  /// Observes the writes of a body.
  interface Progress {
    /// Runs before each write. It may wait, or throw to end the response. The bytes count as sent
    /// even if the write fails, because an HTTP/2 reader can disconnect as soon as it has them.
    void writing(int bytes) throws InterruptedException;
  }

  /// Virtual threads are not preempted, so a fast transfer yields to the other APIs this often.
  private static final int WRITES_PER_YIELD = 64;

  private final Response response;
  private final Duration timeout;
  private @Nullable Progress progress;
  private long length = -1;
  private long sent;
  private int writes;
  private boolean ended;

  Reply(Response response, Duration timeout) {
    this.response = response;
    this.timeout = timeout;
  }

  /// Sets the status and the length, or -1, and returns the headers. Nothing is sent yet.
  HttpFields.Mutable begin(int status, long bodyBytes, @Nullable Progress observer) {
    length = bodyBytes;
    progress = observer;
    response.setStatus(status);
    HttpFields.Mutable headers = response.getHeaders().add(ResponseHeaders.CORS);
    return bodyBytes < 0 ? headers : headers.put(HttpHeader.CONTENT_LENGTH, bodyBytes);
  }

  /// Sends an unmetered response in place of any that has not started.
  void replace(int status, Map<String, String> headers, byte[] body) throws IOException {
    response.reset();
    headers.forEach(begin(status, status == 204 ? -1 : body.length, null)::put);
    send(true, ByteBuffer.wrap(body));
  }

  void write(ByteBuffer bytes) throws IOException {
    for (int at = bytes.position(); at < bytes.limit(); at += ConnectionPool.BUFFER_BYTES) {
      int count = Math.min(ConnectionPool.BUFFER_BYTES, bytes.limit() - at);
      send(sent + count == length, bytes.slice(at, count));
    }
  }

  /// Returns a buffered stream, so that an early failure can still be reported by a status.
  OutputStream stream() {
    return new BufferedOutputStream(
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int from, int count) throws IOException {
            Reply.this.write(ByteBuffer.wrap(bytes, from, count));
          }
        },
        ConnectionPool.BUFFER_BYTES);
  }

  void end() throws IOException {
    if (length < 0 && !hasStarted()) {
      // Jetty would declare a length of 0, which is wrong for HEAD and 304.
      send(false, BufferUtil.EMPTY_BUFFER);
    }
    if (!ended) {
      send(true, BufferUtil.EMPTY_BUFFER);
    }
  }

  private void send(boolean last, ByteBuffer bytes) throws IOException {
    int count = bytes.remaining();
    try {
      if (progress != null) {
        progress.writing(count);
      }
      writes++;
      sent += count;
      Callback.Completable done = new Callback.Completable(Invocable.InvocationType.NON_BLOCKING);
      response.write(last, bytes, done);
      done.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the reader disconnected or stopped reading", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    ended = last;
    if (writes % WRITES_PER_YIELD == 0 && Thread.currentThread().isVirtual()) {
      LockSupport.parkNanos(1);
    }
  }

  boolean hasStarted() {
    return writes > 0;
  }

  long sent() {
    return sent;
  }
}
