package dev.pinfold.content.http;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// A TCP, TLS or Unix socket connection. A blocking operation ends, and closes the connection, when
/// the deadline passes or the thread is interrupted.
final class Connection {

  private static final int CHUNK_BYTES = 128 << 10;

  /// A blocking operation.
  interface Operation {
    int run() throws IOException;
  }

  /// Loaded only by the first call that has a deadline.
  private static final class Timer {
    static final ScheduledThreadPoolExecutor THREAD =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("http-timer").factory());

    static {
      THREAD.setRemoveOnCancelPolicy(true);
    }
  }

  final SocketChannel channel;
  final InputStream in = new BufferedInputStream(new GuardedInput());
  long idleSinceNanos;

  private InputStream socketIn;
  private OutputStream socketOut;
  private Deadline deadline;

  /// Outlives an operation, because scheduling it for each read costs more than the read.
  private @Nullable Future<?> alarm;

  private boolean blocked;
  private volatile @Nullable IOException abortCause;
  private volatile boolean sending;

  Connection(SocketChannel channel, Deadline deadline) {
    this.channel = channel;
    this.deadline = deadline;
    this.socketIn = Channels.newInputStream(channel);
    this.socketOut = Channels.newOutputStream(channel);
  }

  /// Performs the TLS handshake on a socket that wraps the channel.
  void secure(SSLSocket socket) throws IOException {
    guarded(() -> {
      socket.startHandshake();
      return 0;
    });
    socketIn = socket.getInputStream();
    socketOut = socket.getOutputStream();
  }

  /// Sends a request. A streamed body is sent by another thread, which keeps this one free to read
  /// a response that arrives early or grows with the body.
  void send(byte[] head, Request request, Deadline callDeadline) throws IOException {
    disarm();
    deadline = callDeadline;
    byte[] all =
        ByteBuffer.allocate(head.length + request.content().length)
            .put(head)
            .put(request.content())
            .array();
    guarded(() -> {
      socketOut.write(all);
      return 0;
    });
    InputStream stream = request.stream();
    if (stream != null) {
      sending = true;
      // A platform thread, because standard input blocks the carrier of a virtual one.
      Thread.ofPlatform()
          .daemon()
          .name("http-body")
          .start(() -> stream(stream, request.streamLength() < 0, callDeadline));
    }
  }

  private void stream(InputStream body, boolean chunked, Deadline callDeadline) {
    byte[] data = new byte[CHUNK_BYTES];
    ByteBuffer frame = ByteBuffer.allocate(CHUNK_BYTES + 16);
    for (int count = 0; count >= 0; ) {
      try {
        count = body.read(data);
      } catch (IOException | RuntimeException e) {
        abort(new IOException("cannot read the request body: " + e.getMessage(), e));
        return;
      }
      int length = Math.max(count, 0);
      frame.clear();
      if (chunked && count != 0) {
        frame.put((Integer.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII));
        frame.put(data, 0, length).put((byte) '\r').put((byte) '\n');
      } else {
        frame.put(data, 0, length);
      }
      try {
        socketOut.write(frame.array(), 0, frame.position());
      } catch (IOException _) {
        // The server stopped reading. Its response gives the reason, or reading it fails as well.
        return;
      }
      callDeadline.touch();
    }
    sending = false;
  }

  /// Runs an operation under the deadline.
  ///
  /// @throws SocketTimeoutException if the deadline passes
  /// @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
  int guarded(Operation operation) throws IOException {
    if (deadline != Deadline.NONE) {
      deadline.touch();
      beginOperation();
    }
    try {
      return operation.run();
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw (IOException) new InterruptedIOException("interrupted").initCause(e);
      }
      IOException cause = abortCause;
      throw cause == null ? e : cause;
    } finally {
      endOperation();
    }
  }

  private synchronized void beginOperation() {
    blocked = true;
    checkDeadline();
  }

  private synchronized void endOperation() {
    blocked = false;
  }

  private synchronized void onAlarm() {
    disarm();
    if (blocked) {
      checkDeadline();
    }
  }

  /// Aborts the operation if the deadline has passed, and otherwise checks again when it is due.
  private synchronized void checkDeadline() {
    if (deadline.isCancelled()) {
      abort(new InterruptedIOException("the call was cancelled"));
    } else if (deadline.passed()) {
      abort(new SocketTimeoutException("timed out waiting for a response"));
    } else if (alarm == null) {
      alarm = Timer.THREAD.schedule(this::onAlarm, deadline.nextCheckNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void disarm() {
    if (alarm != null) {
      alarm.cancel(false);
      alarm = null;
    }
  }

  /// Returns whether a streamed request body has not been sent whole.
  boolean isSending() {
    return sending;
  }

  /// Returns whether the server has neither closed this idle connection nor sent anything on it.
  boolean isReusable() {
    try {
      if (in.available() > 0) {
        return false;
      }
      channel.configureBlocking(false);
      boolean quiet = channel.read(ByteBuffer.allocate(1)) == 0;
      channel.configureBlocking(true);
      return quiet;
    } catch (IOException _) {
      return false;
    }
  }

  /// Closes the connection, so that current and later operations fail with `cause`.
  void abort(IOException cause) {
    if (abortCause == null) {
      abortCause = cause;
    }
    disarm();
    try {
      channel.close();
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  void close() {
    abort(new IOException("the connection was closed"));
  }

  private final class GuardedInput extends InputStream {

    @Override
    public int read() throws IOException {
      return guarded(socketIn::read);
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      return guarded(() -> socketIn.read(bytes, from, length));
    }
  }
}
