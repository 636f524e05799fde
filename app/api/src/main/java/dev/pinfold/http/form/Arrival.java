package dev.pinfold.http.form;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The progress of an upload into its file, which lets one reader follow the client. The reader
/// abandons a client that pauses, so that it does not occupy the daemon.
///
/// Thread-safe.
public final class Arrival {

  /// Following fewer bytes would save less time than its thread costs.
  public static final long BYTES_MIN = 4 << 20;

  /// A reader that has caught up waits for this many bytes.
  static final int STEP_BYTES = 256 << 10;

  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(20);

  private enum State {
    OPEN,
    COMPLETE,
    ABANDONED
  }

  private final Duration stepTimeout;
  private State state = State.OPEN;
  private long arrived;
  private long awaited;

  public Arrival() {
    this(STEP_TIMEOUT);
  }

  Arrival(Duration stepTimeout) {
    this.stepTimeout = stepTimeout;
  }

  /// Sets the length of the file. A file that has shrunk is abandoned.
  public synchronized void advance(long length) {
    if (length < arrived) {
      abandon();
    } else if (arrived < awaited && length >= awaited) {
      notifyAll();
    }
    arrived = length;
  }

  /// Records that all bytes have arrived, unless they were abandoned.
  public synchronized void complete() {
    end(State.COMPLETE);
  }

  /// Fails the reader unless all bytes have arrived, and returns whether they are abandoned.
  public synchronized boolean abandon() {
    end(State.ABANDONED);
    return isAbandoned();
  }

  public synchronized boolean isAbandoned() {
    return state == State.ABANDONED;
  }

  private void end(State last) {
    if (state == State.OPEN) {
      state = last;
      notifyAll();
    }
  }

  /// Returns whether more bytes are expected.
  public synchronized boolean isOpen() {
    return state == State.OPEN;
  }

  /// Waits for all bytes.
  ///
  /// @throws IOException if they are abandoned
  public synchronized void awaitEnd() throws IOException {
    do {
      awaitBeyond(arrived);
    } while (state == State.OPEN);
  }

  /// Returns the position up to which the file can be read.
  private synchronized long awaitBeyond(long position) throws IOException {
    awaited = position < arrived ? 0 : position + STEP_BYTES;
    long end = System.nanoTime() + stepTimeout.toNanos();
    try {
      while (state == State.OPEN && arrived < awaited) {
        long left = end - System.nanoTime();
        if (left <= 0) {
          abandon();
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    if (isAbandoned()) {
      throw new IOException("the upload has paused or ended");
    }
    return state == State.COMPLETE ? Long.MAX_VALUE : arrived;
  }

  /// Returns a stream that reads the file from its start, and waits for bytes that are missing.
  public InputStream follow(InputStream file) {
    return new BulkInputStream() {
      private long position;

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        long available = awaitBeyond(position) - position;
        int count = file.read(bytes, offset, (int) Math.min(length, available));
        position += Math.max(0, count);
        return count;
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}
