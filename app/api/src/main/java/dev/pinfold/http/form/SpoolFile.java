package dev.pinfold.http.form;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A temporary file in the [Spool], which is first written and then read any number of times. The
/// last bytes stay in a buffer, so a small file never reaches the disk.
///
/// Thread-safe. Failures are `ProblemException`s.
public final class SpoolFile extends OutputStream {

  static final int BUFFER_BYTES = 64 << 10;

  private final Spool spool;
  private final int owner;
  private final ByteBuffer tail = ByteBuffer.allocate(BUFFER_BYTES);
  private @Nullable FileChannel channel;
  private long onDisk;
  private boolean closed;

  SpoolFile(Spool spool, int owner) {
    this.spool = spool;
    this.owner = owner;
  }

  public synchronized long size() {
    return onDisk + tail.position();
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] bytes) {
    write(bytes, 0, bytes.length);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      if (!tail.hasRemaining()) {
        spill();
      }
      int count = Math.min(length - done, tail.remaining());
      tail.put(bytes, offset + done, count);
      done += count;
    }
  }

  private void spill() {
    spool.reserve(owner, onDisk, BUFFER_BYTES);
    onDisk += BUFFER_BYTES;
    try {
      if (channel == null) {
        channel = spool.open();
      }
      tail.flip();
      while (tail.hasRemaining()) {
        channel.write(tail);
      }
      tail.clear();
    } catch (IOException e) {
      throw Disk.failure(e, "write to the upload spool");
    }
  }

  /// Appends a line for [#lines].
  public void writeLine(String line) {
    write((line + "\n").getBytes(UTF_8));
  }

  /// Reads the file lazily as lines. The result needs no closing.
  public Stream<String> lines() {
    return new BufferedReader(new InputStreamReader(read(), UTF_8)).lines();
  }

  /// Reads the file from its start. The result needs no closing.
  public InputStream read() {
    return new BulkInputStream() {
      private long position;

      @Override
      public int read(byte[] bytes, int offset, int length) {
        int count = readAt(position, ByteBuffer.wrap(bytes, offset, length));
        position += Math.max(0, count);
        return count;
      }
    };
  }

  private synchronized int readAt(long position, ByteBuffer into) {
    if (position >= size()) {
      return -1;
    }
    if (position >= onDisk) {
      int count = (int) Math.min(into.remaining(), size() - position);
      into.put(tail.array(), (int) (position - onDisk), count);
      return count;
    }
    try {
      return Objects.requireNonNull(channel).read(into, position);
    } catch (IOException e) {
      throw Disk.failure(e, "read from the upload spool");
    }
  }

  /// Deletes the file and releases its space.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      throw Disk.failure(e, "delete a file of the upload spool");
    } finally {
      spool.release(owner, onDisk);
    }
  }
}
