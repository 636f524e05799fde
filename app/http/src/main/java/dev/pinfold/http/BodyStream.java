package dev.pinfold.http;

import dev.pinfold.http.transport.Transport;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// An input stream that reads a request body as it arrives.
final class BodyStream extends InputStream {

  private final Transport transport;
  private @Nullable ByteBuffer part;
  private volatile boolean ended;
  private volatile long received;

  BodyStream(Transport transport) {
    this.transport = transport;
  }

  /// Returns whether the body was read completely. May be called from any thread.
  boolean ended() {
    return ended;
  }

  /// Returns whether the whole body has arrived, even if its end was not read yet. May be called
  /// from any thread.
  boolean hasArrived() {
    return ended || received == transport.contentLength();
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    ByteBuffer bytes = part;
    while (!ended && (bytes == null || !bytes.hasRemaining())) {
      bytes = transport.read(System.nanoTime() + transport.readTimeout().toNanos());
      part = bytes;
      ended = bytes == null;
      long before = received;
      received = bytes == null ? before : before + bytes.remaining();
    }
    if (bytes == null || ended) {
      return -1;
    }
    int taken = Math.min(length, bytes.remaining());
    bytes.get(into, offset, taken);
    return taken;
  }
}
