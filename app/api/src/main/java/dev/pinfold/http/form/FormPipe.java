package dev.pinfold.http.form;

import dev.pinfold.base.Disk;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/// Reads a form while another thread writes it, in constant memory. A failure of the writer is
/// thrown to the reader. One thread may read while another closes the pipe.
public final class FormPipe extends BulkInputStream {

  private static final int CHUNK_BYTES = 128 << 10;
  private static final int QUEUED_MAX = 4;

  /// The memory for the queue, and for the chunks that are being written and read.
  public static final int MEMORY_BYTES = (QUEUED_MAX + 3) * CHUNK_BYTES;

  /// Writes the form. It must end when its thread is interrupted.
  public interface Writer {
    void write(OutputStream out) throws IOException;
  }

  /// An empty buffer marks the end.
  private final BlockingQueue<ByteBuffer> chunks = new ArrayBlockingQueue<>(QUEUED_MAX);

  private final Thread thread;
  private ByteBuffer current = ByteBuffer.allocate(0);
  private boolean ended;
  private volatile boolean complete;
  private volatile @Nullable RuntimeException failure;

  public FormPipe(Writer writer) {
    this.thread = Thread.ofPlatform().name("upload-reader").daemon().start(() -> run(writer));
  }

  private void run(Writer writer) {
    try {
      OutputStream out = new BufferedOutputStream(new Sink(), CHUNK_BYTES);
      writer.write(out);
      out.flush();
      complete = true;
    } catch (IOException e) {
      failure = Disk.failure(e, "read the stored upload");
    } catch (RuntimeException e) {
      failure = e;
    } finally {
      end();
    }
  }

  private void end() {
    try {
      chunks.put(ByteBuffer.allocate(0));
    } catch (InterruptedException _) {
      // The pipe was closed. A reader that is still waiting must fail.
      complete = false;
      chunks.clear();
      chunks.add(ByteBuffer.allocate(0));
    }
  }

  private final class Sink extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        for (int at = offset, end = offset + length; at < end; at += CHUNK_BYTES) {
          chunks.put(
              ByteBuffer.wrap(Arrays.copyOfRange(bytes, at, Math.min(end, at + CHUNK_BYTES))));
        }
      } catch (InterruptedException _) {
        throw interrupted();
      }
    }
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException();
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (!ended && !current.hasRemaining()) {
      try {
        current = chunks.take();
      } catch (InterruptedException _) {
        throw interrupted();
      }
      ended = !current.hasRemaining();
    }
    if (ended) {
      if (!complete) {
        throw Objects.requireNonNullElseGet(
            failure, () -> new IllegalStateException("the form was not written to its end"));
      }
      return -1;
    }
    int count = Math.min(length, current.remaining());
    current.get(bytes, offset, count);
    return count;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
