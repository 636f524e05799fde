package dev.pinfold.gateway;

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
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable;
import org.jspecify.annotations.Nullable;

/// The response to one reader, with blocking writes that have a timeout and are metered.
///
/// Nothing is sent until the body is complete or fills one write, so an early failure can still be
/// reported by a status. `HEAD` produces the body up to that point, and so has the status of `GET`.
final class Reply {

  /// Observes the writes of a body.
  interface Progress {
    /// Runs before each write. It may wait, or throw to end the response. The bytes count as sent
    /// even if the write fails, because an HTTP/2 reader can disconnect as soon as it has them.
    void writing(int bytes) throws InterruptedException;
  }

  /// Produces a body.
  interface Producer {
    void writeTo(OutputStream out) throws IOException;
  }

  /// Stops the producer of a response to `HEAD`.
  private static final class HeadComplete extends RuntimeException {
    private static final long serialVersionUID = 1;

    HeadComplete() {
      super(null, null, false, false);
    }
  }

  static final int WRITE_BYTES = 64 << 10;

  /// Virtual threads are not preempted, so a fast transfer yields to the other APIs this often.
  private static final int WRITES_PER_YIELD = 64;

  private final Response response;
  private final Duration timeout;
  private final boolean head;
  private @Nullable Progress progress;
  private ByteBuffer pending = ByteBuffer.allocate(0);
  private long length = -1;
  private long sent;
  private int writes;
  private boolean ended;

  Reply(Response response, Duration timeout) {
    this.response = response;
    this.timeout = timeout;
    this.head = response.getRequest().getMethod().equals("HEAD");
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

  /// Sends the response that [#begin] has prepared.
  void body(Producer producer) throws IOException {
    try {
      producer.writeTo(new Body());
      if (length < 0 && !hasStarted() && response.getStatus() != 304) {
        response.getHeaders().put(HttpHeader.CONTENT_LENGTH, pending.position());
      } else if (!hasStarted() && length < 0) {
        throw new HeadComplete();
      }
      if (!ended) {
        send(true, head ? BufferUtil.EMPTY_BUFFER : pending.flip());
      }
    } catch (HeadComplete _) {
      // With a single write, Jetty would declare a length of 0.
      send(false, BufferUtil.EMPTY_BUFFER);
      send(true, BufferUtil.EMPTY_BUFFER);
    }
  }

  private final class Body extends OutputStream {

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    /// Copies only the bytes that neither fill a write nor end the body.
    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      for (int at = from; at < from + count; ) {
        int part = Math.min(WRITE_BYTES - pending.position(), from + count - at);
        if (pending.position() == 0 && (part == WRITE_BYTES || sent + part == length)) {
          sendPart(ByteBuffer.wrap(bytes, at, part));
        } else {
          pending = pending.capacity() == 0 ? ByteBuffer.allocate(WRITE_BYTES) : pending;
          if (!pending.put(bytes, at, part).hasRemaining()) {
            sendPart(pending.flip());
            pending.clear();
          }
        }
        at += part;
      }
    }
  }

  private void sendPart(ByteBuffer bytes) throws IOException {
    if (head) {
      throw new HeadComplete();
    }
    if (length < 0
        && !hasStarted()
        && response.getRequest().getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1) {
      // After `Connection: close`, Jetty would send no chunks, and an abort would look like the
      // end.
      response.getHeaders().put(HttpHeader.TRANSFER_ENCODING, "chunked");
    }
    send(sent + bytes.remaining() == length, bytes);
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
