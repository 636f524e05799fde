package dev.pinfold.node.relay;

import dev.pinfold.http.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The body of a request, of which the beginning is kept for further tries.
///
/// Safe for use by many threads: the reader of an earlier try may still wait.
final class KeptBody {

  /// That of any single pin.
  private static final int BYTES_MAX = 256 << 10;

  /// Gives the next bytes as [Transport#read] does.
  interface Reader {
    @Nullable ByteBuffer read(long deadlineNanos);
  }

  private final Transport client;
  private final List<ByteBuffer> kept = new ArrayList<>();
  private volatile long bytes;
  private long parts;
  private volatile boolean ended;
  private volatile boolean broken;

  KeptBody(Transport client) {
    this.client = client;
  }

  /// Whether all that was read can be read again.
  boolean isWhole() {
    return bytes <= BYTES_MAX && !broken;
  }

  boolean hasEnded() {
    return ended;
  }

  /// Reads it from its beginning.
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
