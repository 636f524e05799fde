package dev.pinfold.fleet.runtime;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The response side of a connection between two processes. It ends when either process is killed.
public final class Pipe extends InputStream {
  private final SimulatedProcess client = SimulatedProcess.current();
  private final ArrayDeque<ByteArrayInputStream> received = new ArrayDeque<>();
  private final WaitQueue arrivals = new WaitQueue();
  private final Runnable disconnect = this::close;
  private final LongSupplier remainingNanos;
  private @Nullable Thread cancellable;
  private boolean ended;
  private boolean closed;

  /// Opens a connection of the current process. Reads time out when `remainingNanos` returns zero.
  public Pipe(LongSupplier remainingNanos) {
    this.remainingNanos = remainingNanos;
    client.addKillListener(disconnect);
  }

  /// Runs `handler` in the server's process after a network delay.
  public void serve(SimulatedProcess server, Runnable handler) {
    Runnable end =
        () -> {
          ended = true;
          arrivals.signalAll();
        };
    server.addKillListener(end);
    server.start(
        () -> {
          server.scheduler.delay();
          handler.run();
          cancellable = null;
          server.removeKillListener(end);
          end.run();
        });
  }

  /// Interrupts the calling handler when the client disconnects.
  public void cancelOnDisconnect() {
    cancellable = Thread.currentThread();
    if (closed) {
      cancellable.interrupt();
    }
  }

  public void write(byte[] bytes) {
    if (bytes.length > 0) {
      received.add(new ByteArrayInputStream(bytes));
      arrivals.signalAll();
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    while (received.isEmpty()) {
      if (ended) {
        return -1;
      }
      awaitBytes();
    }
    int count = received.getFirst().read(bytes, from, length);
    if (received.getFirst().available() == 0) {
      received.removeFirst();
    }
    return count;
  }

  private void awaitBytes() throws IOException {
    long nanos = remainingNanos.getAsLong();
    if (nanos <= 0) {
      throw new SocketTimeoutException("timed out waiting for a response");
    }
    try {
      arrivals.await(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("interrupted").initCause(e);
    }
  }

  @Override
  public void close() {
    closed = true;
    client.removeKillListener(disconnect);
    if (cancellable != null) {
      cancellable.interrupt();
    }
  }
}
