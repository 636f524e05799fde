package dev.pinfold.node.relay;

import dev.pinfold.http.transport.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Buffers the start of a request body so that a retry can read it again.
/// Thread-safe, because the reader of an earlier attempt may still be blocked.
final class ReplayableBody {

  /// Large enough for the body of any single pin.
  private static final int BYTES_MAX = 256 << 10;

  /// Returns the next bytes, like [Transport#read].
  interface Reader {
    @Nullable ByteBuffer read(long deadlineNanos);
  }

  private final Transport client;
  private final List<ByteBuffer> kept = new ArrayList<>();
  private volatile long bytes;
  private long parts;
  private volatile boolean ended;
  private volatile boolean broken;

  ReplayableBody(Transport client) {
    this.client = client;
  }

  /// Returns whether everything read so far can be replayed.
  boolean isWhole() {
    return bytes <= BYTES_MAX && !broken;
  }

  boolean hasEnded() {
    return ended;
  }

  /// Returns a reader positioned at the start of the body.
  Reader reader() {
    AtomicLong next = new AtomicLong();
    return deadline -> {
      ByteBuffer part = part(next.get(), deadline);
      next.incrementAndGet();
      return part;
    };
  }

  private synchronized @Nullable ByteBuffer part(long number, long deadline) {
    if (number < kept.size()) {
      return kept.get((int) number).duplicate();
    }
    if (number < parts || broken) {
      throw Relay.unknown();
    }
    ByteBuffer part;
    try {
      part = ended ? null : client.read(deadline);
    } catch (RuntimeException e) {
      broken = true;
      throw e;
    }
    if (part == null) {
      ended = true;
      return null;
    }
    parts++;
    bytes += part.remaining();
    if (isWhole()) {
      kept.add(part.duplicate());
    }
    return part;
  }
}
